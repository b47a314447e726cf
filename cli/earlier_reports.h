#pragma once

#include <filesystem>
#include <string_view>

/// Nobody must take the reports of an earlier `redeliver test` for those of this one.
namespace redeliver::cli {

/// In the output folder: the findings of a run that has not ended.
inline constexpr std::string_view checkpoint_folder = "incomplete";
/// In the output folder: a case and a page for each cell of the tables of faults.
inline constexpr std::string_view examples_folder = "trials";

/// Removes the evidence, the pages of findings and trials, and the reports of operations. Cases
/// stay, because users replay them. So do the folders of shards, links and all other files.
void remove_earlier_reports(const std::filesystem::path& folder);

/// Removes the page, the logs and the changed files in the folder of a finding, and then the folder
/// if it is empty.
void remove_finding_pages(const std::filesystem::path& folder);

}  // namespace redeliver::cli
