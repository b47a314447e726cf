#pragma once

#include <string>
#include <vector>

#include "reports/tester/summary.h"

/// The files about a whole run of `redeliver test`: its index page, and what CI systems read.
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
    const std::vector<ToldFinding>& findings;
    /// Those of the result's examples that have a page.
    const std::vector<ToldFinding>& examples;
};

/// The findings, and the tables of faults and steps. Each broken cell links to a trial.
std::string worker_index(const WorkerRun& run);

/// A test case for each finding and for each cell of the tables. The file has a failure or an error
/// unless the run has passed.
std::string worker_junit(const WorkerRun& run);

/// Markdown for the summary of a step of GitHub Actions.
std::string worker_summary(const WorkerRun& run);

/// Workflow commands for a job of GitHub Actions.
std::string worker_annotations(const WorkerRun& run);

}  // namespace redeliver::reports
