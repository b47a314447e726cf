#pragma once

#include <string>
#include <vector>

/// Finds the story files in a folder that was passed to a command.
namespace redeliver::cli {

/// Each path begins with the folder as it was typed, and each list is sorted.
struct SuiteFiles {
    /// The `.json` files in the folder itself. Each must be a story or a case.
    std::vector<std::string> direct;
    /// The `.jsonc` files and the files in subfolders that look like stories. Other JSON is common
    /// there, so it is filtered out. These files may still be malformed.
    std::vector<std::string> found;
    /// What was left out although it might be a story, each as `PATH (REASON)`.
    std::vector<std::string> skipped;
};

/// Ignores hidden files and folders, `node_modules` and redeliver's reports. In subfolders, it also
/// omits the cases and repaired stories that redeliver saves. Throws UsageError if the folder
/// itself cannot be read.
SuiteFiles suite_files_in(const std::string& folder);

}  // namespace redeliver::cli
