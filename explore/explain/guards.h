#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/story_names.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

/// Safeguards that a story gets by default, and without which one of its promises breaks.
struct Guards {
    /// The `--set` arguments that turn the safeguards off: `database.unique_reply=absent`.
    std::vector<std::string> taken_away;
    std::string promise;     ///< The promise that breaks without them.
    std::uint64_t seed = 0;  ///< A seed in which that promise breaks.
};

/// Searches a few seeds for the smallest set of default safeguards without which a promise under
/// `holds` breaks. Returns nothing if it finds none, or if no fault fired and no message came
/// twice, so that no safeguard was needed. `is_written` returns whether the story itself sets a
/// path.
std::optional<Guards> find_guards(const Scenario& scenario, std::uint64_t first_seed,
                                  std::uint64_t seeds,
                                  const std::function<bool(std::string_view path)>& is_written);

}  // namespace redeliver::explore
