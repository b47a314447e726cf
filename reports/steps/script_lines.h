#pragma once

#include <cstdint>
#include <string>

#include "model/recording.h"

namespace redeliver::reports {

/// The line of the script whose call has caused the step, or 0.
std::uint32_t script_line_of(const model::Recording& recording, sim::StepNumber step);

/// The call that starts on this line, on one line of limited length.
std::string code_at(const model::SourceFile& script, std::uint32_t line);

}  // namespace redeliver::reports
