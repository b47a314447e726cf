#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace redeliver::cli {

/// The shard files that `merge` has found, without duplicates. Only one of the lists is non-empty.
struct ShardFiles {
    std::vector<std::filesystem::path> journals;
    std::vector<std::filesystem::path> tests;
    /// The files in which the shards of `redeliver test --flow` list the HTTP requests under test.
    std::vector<std::filesystem::path> surveys;
};
/// Searches the given files and folders for shard files. Throws UsageError.
ShardFiles find_shard_files(const std::vector<std::string>& places);

}  // namespace redeliver::cli
