#pragma once

#include <functional>

#include "explore/trial/trial_result.h"
#include "scenarios/story/system_kind.h"

/// What the servers of a trial hold, at one step or at one after the other.
namespace redeliver::scenarios {

/// The state before and after one step, to mark what it changed.
struct StateChange {
    StateSnapshot before;
    StateSnapshot after;
    sim::Step step;
    Recording texts;  ///< Without steps.
};

/// Is shown the tables at one step. False: no more of them.
using StateVisitor = std::function<bool(const StateSnapshot&)>;

/// The tables of one trial, which are shown from a first to a last step and never kept: see
/// TrialRunner::visit_states.
using States =
    std::function<void(sim::StepNumber first, sim::StepNumber last, const StateVisitor&)>;

}  // namespace redeliver::scenarios
