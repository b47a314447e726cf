#pragma once

#include <string>
#include <vector>

#include "reports/tester/summary.h"

/// The reports about a whole run of `redeliver test`: its index page, and the files for CI systems.
namespace redeliver::reports {

struct WorkerRun {
    const tester::CampaignResult& result;
    const CampaignWords& words;
    /// The worker's command line.
    std::string worker;
    /// The command line of this run.
    std::string command;
    /// The folder of the index page. Links are relative to it.
    std::string folder;
    const std::vector<FindingReport>& findings;
    /// The example trials from `result` for which a page was written.
    const std::vector<FindingReport>& examples;
};

/// Returns the HTML index page: the findings, and the tables of faults and steps. A cell with a
/// violation links to its example trials, if they have a page.
std::string worker_index(const WorkerRun& run);

/// A test case for each finding and for each cell of the tables. The file has a failure or an error
/// unless the run has passed.
std::string worker_junit(const WorkerRun& run);

/// Markdown for the summary of a step of GitHub Actions.
std::string worker_summary(const WorkerRun& run);

/// Workflow commands for a job of GitHub Actions.
std::string worker_annotations(const WorkerRun& run);

}  // namespace redeliver::reports
