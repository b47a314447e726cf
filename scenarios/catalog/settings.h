#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

/// All of the chat back end and of a story, in the order of the schema.
const std::vector<Setting>& settings();

/// Nullptr when its system has none of this path.
const Setting* find_setting(const Scenario& scenario, std::string_view path);

/// Its meaning with a full stop at the end, or nothing if it has none.
std::string meaning_of(const Setting& setting);

}  // namespace redeliver::scenarios
