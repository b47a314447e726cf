#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// The stories of a system, in the order in which they are shown. Each is a JSON file in the
/// system's folder, embedded in the program. A redeliver::System also has one story of its own
/// name.
std::vector<std::string_view> story_names(const SystemKind& system);
/// Those of all listed systems.
std::vector<std::string_view> story_names();

/// Nothing when there is no story of this name.
std::optional<Scenario> find_story(std::string_view name);

/// The same story as its file has it.
std::optional<std::string> find_story_text(std::string_view name);

/// The repaired story: the one that was found among somebody's files, else that of the catalogue.
std::optional<Scenario> find_repair(const Twin& twin);

/// All of them, in their order.
std::vector<Scenario> all_stories(const SystemKind& system);
std::vector<Scenario> all_stories();

}  // namespace redeliver::scenarios
