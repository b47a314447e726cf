#pragma once

#include <filesystem>
#include <string_view>

#include "cli/results/folder_use.h"
#include "tester/world/process/descriptor.h"

namespace redeliver::cli {

/// A command's claim on its output folder. While the object lives, no other command can claim that
/// folder. The kernel releases the lock if the process is killed.
class OutputFolder {
public:
    /// Creates and locks the folder, and marks the command's reports or its shard as not finished.
    /// Throws UsageError if the folder is in use, or if somebody else's file has the name of one
    /// that the command writes. Throws OutputError if the folder cannot be written, but not for a
    /// full disk: the command may still find a violation.
    explicit OutputFolder(const FolderUse& use);

private:
    tester::Descriptor lock_;
};

/// The subfolder of the output folder that holds the findings of an unfinished test.
inline constexpr std::string_view checkpoint_folder = "incomplete";
/// The subfolder of the output folder that holds an example trial (a case file and a page) for each
/// cell of the fault tables.
inline constexpr std::string_view examples_folder = "trials";

/// Removes what would pass for a result of the test that now starts: the data for `redeliver
/// review`, the pages and logs of findings and trials, and the reports in the `operation-*`
/// subfolders of a --flow test. Case files stay, because users replay them. The folders of shards
/// stay too, and symlinks to folders are not followed.
void remove_earlier_findings(const std::filesystem::path& folder);

/// Removes the page, the logs and the changed files in the folder of a finding, and then the folder
/// if it is empty.
void remove_finding_pages(const std::filesystem::path& folder);

}  // namespace redeliver::cli
