#pragma once

#include <string>
#include <vector>

#include "reports/trace/trace.h"
#include "tester/campaign/confirming/campaign.h"

namespace redeliver::reports {

/// The details that a trial's page needs and that its record does not have.
struct WorkerTrial {
    std::string broker;   ///< The broker's description, such as `the built-in Redis`.
    std::string command;  ///< The worker's command line.
    std::string replay;   ///< The command that runs the trial again.
    /// The message keys that reports show (`o-1`, `o-2`) in place of the real ones, which can
    /// differ from trial to trial.
    std::vector<std::string> shown_keys;
    /// The other messages that the fault damaged, before the trial was shrunk.
    std::vector<std::string> other_keys;
};

/// The trial of a finding as a trace: the workers' requests and output, the faults, the effects and
/// the broker's tables.
Trace worker_trace(const tester::Finding& finding, const WorkerTrial& trial);

}  // namespace redeliver::reports
