#pragma once

#include <cstddef>
#include <vector>

#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"
#include "scenarios/story/case.h"

namespace redeliver::scenarios {

/// The faults that could take the place of this one of the plan, the plainest first. They are
/// crashes, lost requests and replies, pauses and failed steps, at each step of each message. For
/// example, a lost reply may do the same damage as a half-open connection, and is easier to
/// picture.
///
/// There are none for a fault that is a cause of its own, and so has a fix of its own: a server
/// that loses data, a wrong clock or an admin command. There are none for a kind of fault that the
/// story pins, because its author asks about that fault. Listing them takes one trial of the
/// budget.
std::vector<sim::Fault> plainer_faults(TrialRunner& runner, const Case& broken, std::size_t fault,
                                       TrialBudget& budget);

}  // namespace redeliver::scenarios
