#pragma once

#include <filesystem>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "cli/results/merge.h"

namespace redeliver::cli {

/// `redeliver merge` for the shard files of `redeliver test`. It starts no worker. Throws
/// UsageError if a shard is missing, repeated, damaged or of another run.
ExitCode merge_tests(const std::vector<std::filesystem::path>& files, const MergeOptions& options,
                     Streams& streams);

}  // namespace redeliver::cli
