#pragma once

#include <cstddef>
#include <vector>

#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"
#include "scenarios/story/case.h"

namespace redeliver::explore {

/// Lists simpler faults that could replace fault number `fault` of the plan, the simplest first.
/// They are crashes, lost requests and replies, pauses and failed steps, at each step of each
/// message. For example, a lost reply may do the same damage as a half-open connection, and is
/// easier to understand.
/// The list is empty for a fault that is a root cause with its own fix: a server that loses data, a
/// wrong clock or an admin command. It is also empty for a kind of fault that the story pins,
/// because the author is asking about that fault. A case with more than four messages gets no list.
/// Building the list costs one trial of the budget.
std::vector<sim::Fault> plainer_faults(TrialRunner& runner, const Case& broken, std::size_t fault,
                                       TrialBudget& budget);

}  // namespace redeliver::explore
