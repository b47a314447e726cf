#include "cli/results/shard_folder.h"

#include <fmt/format.h>

#include "cli/io/own_files.h"

namespace redeliver::cli {

std::string shard_folder(const std::string& out, const tester::Shard& shard) {
    const std::string name = fmt::format("shard-{}-of-{}", shard.index, shard.count);
    return (std::filesystem::path(out) / name).lexically_normal().string();
}

bool is_folder_of_shard(const std::filesystem::path& folder) {
    return is_own_file(folder / shard_sources_name) || is_own_file(folder / shard_file_name);
}

}  // namespace redeliver::cli
