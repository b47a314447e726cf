#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "cli/workers/test.h"
#include "reports/tester/worker_reports.h"

/// Writes the results of `redeliver test --shard`.
namespace redeliver::cli {

/// The folder for the files of a run: --out, or its subfolder for a shard.
std::string results_folder(const TestOptions& options);

/// Writes the files for `merge`. Throws OutputError.
void write_test_shard(const TestOptions& options, const reports::WorkerRun& run,
                      const std::string& failure);
/// Makes the shard's own reports say that they are about only a part of the run.
void mark_as_shard(const TestOptions& options, reports::CampaignWords& words);

/// Writes the list of the HTTP requests that were found in the user's --flow scripts. `review`
/// reads it, and `merge` reads it in place of shard.json.
void write_survey_file(const TestOptions& options, const tester::FlowSurvey& survey,
                       const std::string& typed);

}  // namespace redeliver::cli
