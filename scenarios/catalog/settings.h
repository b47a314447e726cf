#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// All settings of the chat system and the general settings of a story, in schema order.
const std::vector<Setting>& settings();

/// Returns the setting with this path, or nullptr if the scenario's system has none.
const Setting* find_setting(const Scenario& scenario, std::string_view path);

/// Returns the setting's description, ending in a full stop. Empty if there is no description.
std::string meaning_of(const Setting& setting);

}  // namespace redeliver::scenarios
