#pragma once

#include <filesystem>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "cli/results/merge.h"

namespace redeliver::cli {

/// Whether `file` is a shard's survey: its list of the HTTP requests to test (operations), which it
/// found by running the user's --flow scripts. The name does not tell, because a run without
/// --shard writes a file of the same name.
bool is_survey_of_shard(const std::filesystem::path& file);

/// `redeliver merge` for the shards of `redeliver test --flow`. It evaluates the stored trials of
/// each operation again.
ExitCode merge_flows(const std::vector<std::filesystem::path>& files, const MergeOptions& options,
                     Streams& streams);

}  // namespace redeliver::cli
