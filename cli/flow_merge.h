#pragma once

#include <filesystem>
#include <vector>

#include "cli/exit_code.h"
#include "cli/merge.h"
#include "cli/run.h"

namespace redeliver::cli {

/// Whether `file` is the survey (the list of operations) of a shard. The name does not tell,
/// because a run without --shard writes a file of the same name.
bool is_survey_of_shard(const std::filesystem::path& file);

/// `redeliver merge` for a test with flows. It checks the evidence of each operation again.
ExitCode merge_flows(const std::vector<std::filesystem::path>& files, const MergeOptions& options,
                     Streams& streams);

}  // namespace redeliver::cli
