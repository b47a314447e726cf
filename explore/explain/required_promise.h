#pragma once

#include <string>
#include <vector>

#include "explore/trial/story_names.h"

namespace redeliver::explore {

/// Returns the settings that make the story expect `promise` to hold, or none if it already does.
/// They also clear the expected rare paths and totals, which describe the behaviour before the fix.
std::vector<std::string> settings_to_require(const Scenario& story, const std::string& promise);

}  // namespace redeliver::explore
