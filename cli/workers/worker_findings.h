#pragma once

#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "cli/workers/test.h"
#include "reports/tester/worker_document.h"
#include "reports/tester/worker_reports.h"
#include "tester/campaign/result/stored_run.h"

namespace redeliver::cli {

/// A finding whose files are in the folder of a shard.
struct ShardFinding {
    reports::FindingReport told;
    /// The path of its case on the shard's machine, which its page shows.
    std::string former_case;
};

/// Writes the evidence file that `redeliver review` reads. `typed` is the command line. Throws
/// OutputError.
void write_evidence_file(tester::StoredRun run, const std::string& typed,
                         const std::filesystem::path& folder);

/// The files of one run of `redeliver test` in its output folder.
class WorkerFiles {
public:
    using Logs = std::vector<std::shared_ptr<const tester::WorkerLog>>;

    enum class Use : std::uint8_t { test, review };

    explicit WorkerFiles(const TestOptions& options, Use use = Use::test);
    /// The files for one HTTP request of a --flow script, within the run `whole`.
    WorkerFiles(const TestOptions& options, const WorkerFiles& whole)
        : WorkerFiles(options, whole.use_) {
        claimed_ = whole.claimed_;
    }

    bool are_for_review() const { return use_ == Use::review; }
    const std::string& folder() const { return folder_; }

    /// Writes the case, the page and the workers' logs, and says where they are.
    reports::FindingReport keep(const tester::Finding& finding, const tester::Result& result) const;
    /// Writes a case and a page for each example trial that the fault tables link to. They share
    /// one folder.
    std::vector<reports::FindingReport> keep_examples(const std::vector<tester::Finding>& examples,
                                                      const tester::Result& result) const;
    /// Like keep() and keep_examples(), but for `merge`: these copy the files that a shard wrote.
    reports::FindingReport copy(const ShardFinding& finding) const;
    std::vector<reports::FindingReport> copy_examples(
        const std::vector<ShardFinding>& examples) const;
    /// Writes the index page and the files for CI. Returns the path of the page.
    std::string keep_reports(const reports::WorkerRun& run) const;
    /// The worker's command as a shell reads it.
    std::string worker_line() const;
    /// Writes one log file for each worker into a subfolder named after `name`, and returns their
    /// paths.
    std::vector<std::string> keep_logs(const Logs& logs, const std::string& name) const;

private:
    reports::FindingReport keep_trial(const tester::Finding& finding, const tester::Result& result,
                                      std::string case_file, std::string page) const;
    reports::FindingReport copy_trial(const ShardFinding& finding, std::string case_file,
                                      std::string page) const;
    std::string replay_line(const std::string& case_file) const;
    std::filesystem::path claim_folder(const std::string& name) const;

    const TestOptions& options_;
    Use use_;
    std::string folder_;
    /// The subfolders that this run has used.
    std::shared_ptr<std::set<std::filesystem::path>> claimed_ =
        std::make_shared<std::set<std::filesystem::path>>();
};

}  // namespace redeliver::cli
