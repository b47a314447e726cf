#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "tester/setup/shard.h"

/// The folder that `redeliver test --shard` writes, and `merge` reads.
namespace redeliver::cli {

inline constexpr std::string_view shard_file_name = "shard.json";
inline constexpr std::string_view shard_texts_name = "texts.json";
inline constexpr std::string_view shard_sources_name = "sources.txt";

/// Each shard gets a subfolder of --out, so that all shards can use the same --out.
std::string shard_folder(const std::string& out, const tester::Shard& shard);

bool is_folder_of_shard(const std::filesystem::path& folder);

}  // namespace redeliver::cli
