#pragma once

#include <string>
#include <vector>

#include "tester/setup/options.h"
#include "tester/setup/topology.h"

namespace redeliver::tester {

/// The kinds of fault that a run of `redeliver test` injects.
struct FaultChoice {
    std::vector<Fault> faults = {};
    /// Which usual kinds are missing, and why. Empty if none is.
    std::string left_out = {};
    /// Those that --with could add, because an ordinary worker does not survive them.
    std::vector<Fault> optional = {};
    /// See `CampaignPlan::may_retry_without_key`.
    bool may_retry_without_key = false;
    /// See `CampaignPlan::shows_failing_message`.
    bool shows_failing_message = false;
};

FaultChoice choose_faults(const Options& options, const Topology& topology);

}  // namespace redeliver::tester
