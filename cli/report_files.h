#pragma once

#include <filesystem>
#include <vector>

/// Recognises the files that hold a verdict: `report.html`, `report.json`, `junit.xml`,
/// `summary.md` and `annotations.txt`. Other tools use these names too, so the content decides.
namespace redeliver::cli {

/// Whether this or an earlier release of redeliver wrote `file` as a report. False for a symlink.
bool is_own_report(const std::filesystem::path& file);

/// Whether the reports in this folder are those of `redeliver test`.
bool has_reports_of_test(const std::filesystem::path& folder);

/// The reports in an output folder, and those in the subfolders that its page links to.
std::vector<std::filesystem::path> own_reports_in(const std::filesystem::path& folder);

}  // namespace redeliver::cli
