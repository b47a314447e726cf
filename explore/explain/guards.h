#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// What a story owes to values that it does not write.
struct Guards {
    /// As `--set` takes them away: `database.unique_reply=absent`.
    std::vector<std::string> taken_away;
    std::string promise;     ///< That breaks without them.
    std::uint64_t seed = 0;  ///< A seed in which it does.
};

/// The fewest values of the system that a story leaves to their defaults and without which a
/// promise breaks that is to hold. Nothing when there are none, or when no fault fired and no
/// message came twice, so that nothing had to guard it. `is_written` tells of a path whether the
/// story has it.
std::optional<Guards> find_guards(const Scenario& scenario, std::uint64_t first_seed,
                                  std::uint64_t seeds,
                                  const std::function<bool(std::string_view path)>& is_written);

}  // namespace redeliver::scenarios
