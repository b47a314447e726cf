#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "explore/trial/trial_result.h"
#include "properties/checking/verdict.h"
#include "sim/step.h"

/// Follows the causal links between the steps of a recorded trial.
namespace redeliver::reports {

/// The StepInfo::weight of a crash, a lost reply and the like.
inline constexpr std::uint32_t weight_of_fault = 100;

/// All steps that led to a violation. The walk follows `cause` edges, `previous` edges within the
/// same message, and the link from a refused request to the fault of its server.
std::set<sim::StepNumber> ancestry(const scenarios::Recording& recording,
                                   const properties::Verdict& verdict);

/// The first visible effect of a fault of the plan, such as the crash or the lost reply. It is the
/// firing itself if there is no such effect, and `no_step` if the fault has not fired.
sim::StepNumber first_effect(const scenarios::Recording& recording, std::uint32_t fault);
sim::StepNumber first_effect(const scenarios::Recording& recording, const sim::Step& fired);

/// For a refused request, the most recent fault step that may have made its server unreachable,
/// such as a crash, a failover or a partition. Returns `no_step` if there is none, and for any
/// other step.
sim::StepNumber obstacle_to(const scenarios::Recording& recording, const sim::Step& step);

/// The `Sent` step of the request that a server executes in this step, or null.
const sim::Step* request_behind(const scenarios::Recording& recording, const sim::Step& step);

/// The step at which something took place. For what a client learns from a reply, that is the
/// moment when the server executed the request. For any other step, it is the step itself.
sim::Step executed_at(const scenarios::Recording& recording, const sim::Step& step);

/// The `Sent` step that this `Replied` step answers. Null for any other step.
const sim::Step* request_of(const scenarios::Recording& recording, const sim::Step& reply);

/// For each setting, the last step of `ancestry` at which that setting decided what an actor did.
/// The latest is first.
std::vector<const sim::Step*> decisions_behind(const scenarios::Recording& recording,
                                               const std::set<sim::StepNumber>& ancestry);

/// Up to two steps of decisions_behind: the most recent ones whose setting is not at its default.
/// If there are none, the last decision about a message, or else the last decision of all.
std::vector<const sim::Step*> suspect_decisions(const scenarios::Recording& recording,
                                                const std::set<sim::StepNumber>& ancestry);

/// The root cause of a violation: the last step in its ancestry that is a fired fault, a step that
/// a setting decided, or a crash that no fault caused. Returns `no_step` if there is none.
sim::StepNumber root_of(const scenarios::Recording& recording, const properties::Verdict& verdict);

}  // namespace redeliver::reports
