#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "explore/trial/trial_result.h"
#include "properties/checking/verdict.h"
#include "sim/step.h"

/// Follows the edges between the steps of a recorded trial.
namespace redeliver::reports {

/// The StepInfo::weight of a crash, a lost reply and the like.
inline constexpr std::uint32_t weight_of_fault = 100;

/// Every step that a violation goes back to. The walk follows `cause` edges, `previous` edges
/// within the same message, and the way from a refused request to the fault of its server.
std::set<sim::StepNumber> ancestry(const scenarios::Recording& recording,
                                   const properties::Verdict& verdict);

/// The first visible effect of a fault of the plan, such as the crash or the lost reply. It is the
/// firing itself if there is no such effect, and `no_step` if the fault has not fired.
sim::StepNumber first_effect(const scenarios::Recording& recording, std::uint32_t fault);
sim::StepNumber first_effect(const scenarios::Recording& recording, const sim::Step& fired);

/// The last crash, failover or partition that keeps this refused request from its server.
/// `no_step` for any other step.
sim::StepNumber obstacle_to(const scenarios::Recording& recording, const sim::Step& step);

/// The `Sent` step of the request that a server executes in this step, or null.
const sim::Step* request_behind(const scenarios::Recording& recording, const sim::Step& step);

/// The step at which something took place. For what a client learns from a reply, that is the
/// moment when the server executed the request. For any other step, it is the step itself.
sim::Step executed_at(const scenarios::Recording& recording, const sim::Step& step);

/// The `Sent` step that this `Replied` step answers. Null for any other step.
const sim::Step* request_of(const scenarios::Recording& recording, const sim::Step& reply);

/// The last decision of each setting that a violation goes back to, the latest first.
std::vector<const sim::Step*> decisions_behind(const scenarios::Recording& recording,
                                               const std::set<sim::StepNumber>& ancestry);

/// Of those, the last two that differ from the default. If none does, the last one about a message.
std::vector<const sim::Step*> suspect_decisions(const scenarios::Recording& recording,
                                                const std::set<sim::StepNumber>& ancestry);

/// The fault or decision that a violation goes back to: the last FaultFired or Decided of its
/// ancestry, or a crash that no fault has caused. `no_step` if there is none.
sim::StepNumber root_of(const scenarios::Recording& recording, const properties::Verdict& verdict);

}  // namespace redeliver::reports
