#pragma once

#include <string>

#include "explore/explain/variation.h"
#include "explore/trial/trial.h"

namespace redeliver::explore {

/// What a change does to healthy messages (those that are not poison or flaky). Each member is a
/// clause, or empty.
struct SideEffects {
    std::string longer_wait;  ///< A message waits far longer for an effect.
    std::string half_done;    ///< A message keeps one effect and loses a later one.
};

/// Compares the messages of the story and of the case before and after a change, because a change
/// can keep every promise and still be worse than the bug. The story's messages run without faults.
/// Finds nothing if the system does not list its effects.
SideEffects side_effects_of(TrialRunner& runner, const Scenario& story, const Case& broken,
                            const Variation& change);

}  // namespace redeliver::explore
