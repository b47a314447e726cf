#pragma once

#include <string>
#include <vector>

#include "reports/trace/trace.h"
#include "tester/campaign/campaign.h"

namespace redeliver::reports {

/// What a page says about a trial besides its record.
struct WorkerTrial {
    std::string broker;   ///< `the built-in Redis`
    std::string command;  ///< The worker's command line.
    std::string replay;   ///< The command that runs the trial again.
    /// Every trial has its own keys. Reports show these in their place: `o-1`, `o-2`.
    std::vector<std::string> shown_keys;
};

/// The trial of a finding as a trace: the workers' requests and output, the faults, the effects and
/// the broker's tables.
Trace worker_trace(const tester::Finding& finding, const WorkerTrial& trial);

}  // namespace redeliver::reports
