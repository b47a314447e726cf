#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tester/setup/shard.h"

namespace redeliver::cli {

/// What a command is about to do with its output folder.
struct FolderUse {
    /// Which of its reports the command marks as not finished.
    enum class Marks : std::uint8_t { none, existing, all };

    std::string command = {};
    /// Empty if the command has no output folder.
    std::filesystem::path folder = {};
    /// The files that the command writes directly into the folder.
    std::vector<std::string_view> files = {};
    Marks marks = Marks::none;
    /// Whether the command can give its result although the folder cannot be written.
    bool is_optional = false;
    /// A shard of `run` or `explore` uses only its journal, and shares the folder with the others.
    std::optional<tester::Shard> journal = {};
};

/// `folder` is the command's --out, or its default. A shard of `test` gets a subfolder of it.
FolderUse folder_use(const std::string& command, const std::optional<std::string>& folder,
                     const std::optional<tester::Shard>& shard = {});

}  // namespace redeliver::cli
