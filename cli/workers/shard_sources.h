#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "cli/workers/test.h"

/// Each shard of `redeliver test` records when it started, and a checksum of each source file of
/// the tested program. `merge` compares them, so that it never mixes two versions of the program.
namespace redeliver::cli {

/// Writes the file into the shard's folder. Throws OutputError.
void write_shard_sources(const TestOptions& options);

/// Prints when each shard started. Throws UsageError if two shards have different versions of a
/// file. `folders` has the folder of each shard, in the order of the shards.
void check_shard_sources(const std::vector<std::filesystem::path>& folders, Streams& streams);

}  // namespace redeliver::cli
