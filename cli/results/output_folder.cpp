#include "cli/results/output_folder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "cli/results/journal_file.h"
#include "cli/results/shard_folder.h"
#include "reports/campaign/unfinished.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/trial/flows/survey.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

/// A file that holds a verdict, and what stands in for it until there is one.
struct VerdictFile {
    std::string_view name;
    /// Null if the format cannot say "not finished". The file is then removed.
    std::string (*unfinished)(std::string_view command) = nullptr;
};

constexpr auto verdict_files =
    std::to_array<VerdictFile>({{shard_file_name},
                                {tester::survey_file_name},
                                {"junit.xml", reports::unfinished_junit},
                                {"report.json"},
                                {"summary.md", reports::unfinished_summary},
                                {"annotations.txt", reports::unfinished_annotations},
                                {"report.html", reports::unfinished_page}});

/// Lists a folder without its symlinks: they may point outside the output folder, where we must
/// delete nothing.
std::vector<fs::path> entries_without_links(const fs::path& folder) {
    std::vector<fs::path> paths;
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(folder, ignored))
        if (!entry.is_symlink(ignored)) paths.push_back(entry.path());
    return paths;
}

/// The lock is on the folder itself, so it needs no space and leaves no file behind.
tester::Descriptor lock_folder(const fs::path& folder) {
    tester::Descriptor lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    // Wait a moment, because the child of a killed run may not have exited yet.
    constexpr int attempts = 10;
    for (int i = 0; i < attempts; ++i) {
        // Ignore other errors, because some network file systems have no locks.
        if (::flock(lock.get(), LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK) return lock;
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    throw UsageError(fmt::format(
        "another redeliver command is writing to {}; wait for it, or choose another --out",
        folder.string()));
}

void remove_reports_in(const fs::path& folder) {
    for (const char* const name :
         {"junit.xml", "report.json", "summary.md", "annotations.txt", "report.html"})
        remove_output(folder / name);
}

/// Removes the reports in the subfolders that the folder's page links to, such as those of each
/// story of an explored suite. A subfolder without a link belongs to another run.
void remove_linked_reports(const fs::path& folder) {
    for (const fs::path& inner : entries_without_links(folder))
        // A page without other reports shows a single finding, and stays valid for its case.
        if ((is_own_file(inner / "report.json") || is_own_file(inner / "junit.xml")) &&
            is_own_file_with(folder / "report.html",
                             "href=\"" + inner.filename().string() + "/report.html"))
            remove_reports_in(inner);
}

void mark_as_unfinished(const FolderUse& use, FolderUse::Marks marks) {
    const auto is_written = [&](std::string_view name) {
        return std::ranges::count(use.files, name) > 0;
    };
    if (is_written("report.html")) remove_linked_reports(use.folder);
    // The merged reports of a test count as that test's.
    const bool is_of_test =
        use.command == "merge" &&
        is_own_file_with(use.folder / "junit.xml", "<testsuite name=\"redeliver test");
    for (const VerdictFile& file : verdict_files) {
        const fs::path path = use.folder / file.name;
        if (!is_written(file.name) || (marks != FolderUse::Marks::all && !is_own_file(path)))
            continue;
        const auto replace = [&] {
            write_output(path, file.unfinished(is_of_test ? "test" : use.command));
        };
        // On a full disk, a file cannot be replaced, but it can still be removed.
        if ((file.unfinished == nullptr || !Writing().attempt(replace)) && !remove_output(path))
            throw OutputError(
                fmt::format("cannot replace {}, which is the result of an earlier run; make its "
                            "folder writable, or choose another --out",
                            path.string()));
    }
}

/// Whether `STEM.json` is a case file of `redeliver test`. The simulator's commands may write their
/// own cases into the same output folder.
bool has_worker_case(fs::path stem) {
    return is_own_file_with(stem += ".json", "{\n  \"worker_case\"");
}

void remove_pages_of_findings(const fs::path& folder) {
    for (const fs::path& path : entries_without_links(folder))
        if (is_own_file(path / "report.html") && has_worker_case(path)) remove_finding_pages(path);
}

/// Removes the evidence file (the trials stored for `redeliver review`) and the pages of findings
/// and trials. `folder` is the output folder or one of its `operation-*` subfolders. The index page
/// stays.
void remove_details(const fs::path& folder) {
    remove_output(folder / tester::evidence_file_name);
    remove_pages_of_findings(folder);
    for (const fs::path& path : entries_without_links(folder)) {
        if (path.filename() == checkpoint_folder) remove_pages_of_findings(path);
        if (path.filename() != examples_folder) continue;
        for (const fs::path& page : entries_without_links(path))
            if (page.extension() == ".html" && has_worker_case(fs::path(page).replace_extension()))
                remove_output(page);
    }
}

}  // namespace

OutputFolder::OutputFolder(const FolderUse& use) {
    if (use.folder.empty()) return;
    if (use.journal) {
        JournalFile::mark_as_unfinished(use.folder, *use.journal);
        return;
    }
    try {
        try_folder(use.folder);
    } catch (const OutputError& error) {
        if (!use.is_optional && !error.is_disk_full()) throw;
    }
    lock_ = lock_folder(use.folder);
    const auto foreign = std::ranges::find_if(
        use.files, [&](std::string_view name) { return is_foreign_file(use.folder / name); });
    // A command that is refused adds no files to a folder that may be somebody else's.
    if (use.marks != FolderUse::Marks::none)
        mark_as_unfinished(use,
                           foreign == use.files.end() ? use.marks : FolderUse::Marks::existing);
    if (foreign != use.files.end()) refuse_foreign_file(use.folder / *foreign);
}

void remove_finding_pages(const fs::path& folder) {
    remove_attachments(folder);
    remove_output(folder / "report.html");
    std::error_code ignored;
    fs::remove(folder, ignored);
}

void remove_earlier_findings(const fs::path& folder) {
    remove_output(folder / tester::survey_file_name);
    remove_details(folder);
    for (const fs::path& operation : entries_without_links(folder)) {
        if (!operation.filename().string().starts_with("operation-") ||
            !is_own_file(operation / tester::evidence_file_name))
            continue;
        remove_reports_in(operation);
        remove_details(operation);
        std::error_code ignored;
        fs::remove(operation, ignored);
    }
}

}  // namespace redeliver::cli
