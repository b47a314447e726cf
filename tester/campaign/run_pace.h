#pragma once

#include "tester/campaign/running/process_runner.h"
#include "tester/campaign/time_estimate.h"
#include "tester/plan/trial_order.h"
#include "tester/setup/options.h"

/// What the estimate of a run takes from its baselines and its options.
namespace redeliver::tester {

Pace pace_of(const ProcessRunner& runner, const Baseline& baseline, const Options& options,
             const Topology& topology, std::uint32_t jobs);
/// A trial that another one will probably cover costs nothing.
std::map<PlannedFault, Seconds> costs_of(const std::vector<PlannedFault>& singles,
                                         const TrialOrder& order, const Pace& pace);

/// For an operation that has had only its first baseline.
std::vector<PlannedFault> likely_faults(const Record& first, const CampaignPlan& plan);
Seconds cost_of_operation(const std::vector<PlannedFault>& faults, const Pace& pace);

/// For `Estimate::advice`.
std::string advice_for(const std::vector<PlannedFault>& singles, const Pace& pace,
                       const Setup& setup, const Baseline& baseline);

}  // namespace redeliver::tester
