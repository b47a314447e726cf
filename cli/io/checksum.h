#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>

namespace redeliver::cli {

/// CRC-32 of `text`, continued from `before`.
std::uint64_t checksum_of(std::string_view text, std::uint64_t before);
/// CRC-32 of a file's content, or nullopt if it cannot be opened.
std::optional<std::uint64_t> checksum_of_file(const std::filesystem::path& path);

}  // namespace redeliver::cli
