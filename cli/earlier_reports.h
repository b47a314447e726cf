#pragma once

#include <filesystem>
#include <string_view>

/// Removes the output of an earlier `redeliver test`, so that it is not mistaken for the result of
/// the current run.
namespace redeliver::cli {

/// The subfolder of the output folder that holds the findings of an unfinished run.
inline constexpr std::string_view checkpoint_folder = "incomplete";
/// The subfolder of the output folder that holds an example trial (a case file and a page) for each
/// cell of the fault tables.
inline constexpr std::string_view examples_folder = "trials";

/// Removes the data for `redeliver review`, the pages and logs of findings and trials, and the
/// reports in the `operation-*` subfolders of a --flow test. Case files stay, because users replay
/// them. The folders of shards stay too, and symlinks to folders are not followed.
void remove_earlier_reports(const std::filesystem::path& folder);

/// Removes the page, the logs and the changed files in the folder of a finding, and then the folder
/// if it is empty.
void remove_finding_pages(const std::filesystem::path& folder);

}  // namespace redeliver::cli
