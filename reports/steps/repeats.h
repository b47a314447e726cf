#pragma once

#include <set>
#include <vector>

#include "model/recording.h"

namespace redeliver::reports {

/// One line of an explanation.
struct ChainLink {
    sim::StepNumber step = sim::no_step;
    /// Later steps that are the same, apart from their time, their process and their counters.
    std::vector<sim::StepNumber> repeats = {};
};

/// Sorts the steps by when they took place, and folds each step that occurs three times or more
/// into its first occurrence. A step of `kept_apart` always gets a line of its own. So does the
/// write that a line reads, because that line would otherwise contradict an earlier one.
std::vector<ChainLink> fold_repeats(const model::Recording& recording,
                                    const std::set<sim::StepNumber>& steps,
                                    std::set<sim::StepNumber> kept_apart);

}  // namespace redeliver::reports
