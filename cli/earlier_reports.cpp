#include "cli/earlier_reports.h"

#include <fstream>
#include <string>
#include <vector>

#include "tester/evidence/evidence_file.h"
#include "tester/flows/survey.h"

namespace redeliver::cli {
namespace {

using Path = std::filesystem::path;

/// Lists a folder without its symlinks: they may point outside the output folder, where we must
/// delete nothing.
std::vector<Path> entries_without_links(const Path& folder) {
    std::vector<Path> paths;
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(folder, ignored))
        if (!entry.is_symlink(ignored)) paths.push_back(entry.path());
    return paths;
}

/// Whether `STEM.json` is a case file of `redeliver test`. The simulator's commands may write their
/// own cases into the same output folder.
bool has_worker_case(Path stem) {
    std::error_code ignored;
    stem += ".json";
    if (!std::filesystem::is_regular_file(stem, ignored)) return false;
    constexpr std::size_t header_size = 64;
    std::string header(header_size, ' ');
    std::ifstream(stem).read(header.data(), header_size);
    return header.find("\"worker_case\"") != std::string::npos;
}

bool is_operation_folder(const Path& path) {
    std::error_code ignored;
    return path.filename().string().starts_with("operation-") &&
           std::filesystem::exists(path / tester::evidence_file_name, ignored);
}

void remove_example_pages(const Path& folder) {
    std::error_code ignored;
    for (const Path& page : entries_without_links(folder))
        if (page.extension() == ".html" && has_worker_case(Path(page).replace_extension()))
            std::filesystem::remove(page, ignored);
}

void remove_pages_of_findings(const Path& folder) {
    std::error_code ignored;
    for (const Path& path : entries_without_links(folder))
        if (std::filesystem::exists(path / "report.html", ignored) && has_worker_case(path))
            remove_finding_pages(path);
}

/// Removes the evidence file (the trials stored for `redeliver review`) and the pages of findings
/// and trials. `folder` is the output folder or one of its `operation-*` subfolders. The index page
/// stays.
void remove_details(const Path& folder) {
    std::error_code ignored;
    std::filesystem::remove(folder / tester::evidence_file_name, ignored);
    remove_pages_of_findings(folder);
    for (const Path& path : entries_without_links(folder)) {
        if (path.filename() == examples_folder) remove_example_pages(path);
        if (path.filename() == checkpoint_folder) remove_pages_of_findings(path);
    }
}

}  // namespace

void remove_finding_pages(const Path& folder) {
    std::error_code ignored;
    for (const Path& path : entries_without_links(folder))
        if (path.extension() == ".log") std::filesystem::remove(path, ignored);
    std::filesystem::remove_all(folder / "changed-files", ignored);
    std::filesystem::remove(folder / "report.html", ignored);
    std::filesystem::remove(folder, ignored);
}

void remove_earlier_reports(const Path& folder) {
    std::error_code ignored;
    std::filesystem::remove(folder / tester::survey_file_name, ignored);
    remove_details(folder);
    for (const Path& operation : entries_without_links(folder)) {
        if (!is_operation_folder(operation)) continue;
        for (const char* const name : {"report.html", "junit.xml", "summary.md", "annotations.txt"})
            std::filesystem::remove(operation / name, ignored);
        remove_details(operation);
        std::filesystem::remove(operation, ignored);
    }
}

}  // namespace redeliver::cli
