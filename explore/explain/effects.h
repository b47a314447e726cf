#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "explore/trial/story_names.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

/// Finds the story's non-default settings that have no effect: every compared seed gives the same
/// trial with the default value. Returns them in the syntax of `--set`.
/// `beginning` is a short part of the story. It is compared first, because most differences show
/// there. No setting is reported if the whole story is too large to compare.
std::vector<std::string> settings_without_effect(const Scenario& story, const Scenario& beginning,
                                                 std::uint64_t first_seed, std::uint64_t seeds);

}  // namespace redeliver::explore
