#pragma once

#include <set>
#include <vector>

#include "model/recording.h"

namespace redeliver::reports {

/// One line of an explanation.
struct ChainLink {
    sim::StepNumber step = sim::no_step;
    /// Later steps that differ from `step` only in their time, their process and their counters.
    std::vector<sim::StepNumber> repeats = {};
};

/// Sorts the steps by when they took place, and folds each step that occurs three times or more
/// into its first occurrence. A step in `kept_apart` always gets its own line. So does a write
/// whose value a shown step reads, because the read would otherwise contradict an earlier line.
std::vector<ChainLink> fold_repeats(const model::Recording& recording,
                                    const std::set<sim::StepNumber>& steps,
                                    std::set<sim::StepNumber> kept_apart);

}  // namespace redeliver::reports
