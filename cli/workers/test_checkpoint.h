#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "cli/workers/test.h"
#include "cli/workers/worker_findings.h"
#include "tester/durations.h"

namespace redeliver::cli {

/// Keeps the output folder up to date while a test runs, so that the test can be killed at any
/// moment. The reports are marked as incomplete, and have the findings so far.
class TestCheckpoint {
public:
    /// `typed` is the command line, without passwords.
    TestCheckpoint(const TestOptions& options, const WorkerFiles& files, std::string typed);

    /// Writes the reports for the trials so far, and the data for `redeliver review`. Throws
    /// OutputError.
    void save(const tester::Result& so_far);
    /// Records in the reports that the run ended without a result, and why.
    void give_up(const std::string& reason);
    /// Removes the checkpoint's files of findings. Call this after the final reports are written.
    void remove() const;

private:
    using FindingKey = std::tuple<std::string, tester::Promise, std::vector<tester::PlannedFault>>;

    void add_findings(const tester::Result& result, std::vector<reports::FindingReport>& told);
    void save_evidence(const tester::Result& result, const std::filesystem::path& folder);
    void write_reports();

    const TestOptions& options_;
    const WorkerFiles& files_;
    std::string typed_;
    /// The checkpoint writes its findings into a subfolder of its own, so that none is missing
    /// while the final report writes its copies.
    TestOptions own_options_;
    WorkerFiles own_files_{own_options_, files_};
    std::map<FindingKey, reports::FindingReport> saved_;
    std::set<std::shared_ptr<const tester::StoredRun>> saved_evidence_;
    tester::Moment next_evidence_ = {};
    tester::Result last_;
};

}  // namespace redeliver::cli
