#pragma once

#include <string>
#include <vector>

#include "tester/findings/windows.h"

/// The sentences about one window. They say only what its trials have shown, and what its shape
/// requires of any program.
namespace redeliver::reports {

/// `the mail can be lost if relay stops after UPDATE alarms and before send mail`. `fault`
/// describes one of its faults, for a window that was not tried at every effect.
std::string window_title(const tester::Window& window, const tester::Damage& damage,
                         const std::string& fault);
/// The part of that after `if`.
std::string fault_clause(const tester::Window& window, const std::string& fault);

/// What the code must ensure. Empty if the damage fits no shape.
std::string requirement_of(const tester::Window& window, const tester::Damage& damage);

/// `LOST mail, POST /hook; TWICE notices`
std::string damage_list(const tester::Damage& damage);

/// The names of the shapes of all these windows, each once.
std::vector<std::string> shape_names(const std::vector<tester::Window>& windows);

}  // namespace redeliver::reports
