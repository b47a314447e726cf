#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "explore/search/exploration.h"
#include "explore/search/search_options.h"
#include "explore/trial/trial.h"
#include "scenarios/story/case.h"

namespace redeliver::explore {

// Finds a failure to explain. `asked_for` is the promise that must break; without it, any may.

/// The case of the seed that was asked for, or of the first one in which something breaks. A
/// promise that a correct system may break counts only if no seed breaks another. One that the
/// system added counts only if no seed breaks one of the user's that should hold.
std::optional<Case> failing_seed(TrialRunner& runner, const Scenario& scenario,
                                 std::optional<std::uint64_t> only_seed,
                                 const std::optional<std::string>& asked_for);

struct SingleFaultSearch {
    Exploration exploration;
    std::optional<Case> broken = {};
    std::string promise = {};  ///< The promise to explain in `broken`.
};

/// Tries each single fault of the story, within the limits of `options`.
SingleFaultSearch failing_single_fault(const Scenario& story,
                                       const std::optional<std::string>& asked_for,
                                       const ExplorationOptions& options);

/// Returns the trial to show for a violated promise. After an enumeration, the trial's faults are
/// dropped if the promise also breaks without them.
Finding example_of(const ExploredPromise& promise, const SearchOptions& options,
                   const Strategy& strategy, TrialRunner& runner);

}  // namespace redeliver::explore
