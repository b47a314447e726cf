#pragma once

#include <functional>

#include "explore/trial/trial_result.h"
#include "scenarios/story/system_kind.h"

/// Snapshots of the servers' tables in a trial, at one step or over a range of steps.
namespace redeliver::explore {

/// The state before and after one step, to mark what it changed.
struct StateChange {
    StateSnapshot before;
    StateSnapshot after;
    sim::Step step;
    Recording texts;  ///< The names needed to print `step`. Its list of steps is empty.
};

/// Receives the tables at one step. Returns false to stop the iteration.
using StateVisitor = std::function<bool(const StateSnapshot&)>;

/// Passes the tables of one trial to a visitor, from step `first` to step `last`, without storing
/// them. See TrialRunner::visit_states.
using States =
    std::function<void(sim::StepNumber first, sim::StepNumber last, const StateVisitor&)>;

}  // namespace redeliver::explore
