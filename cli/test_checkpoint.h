#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "cli/test.h"
#include "cli/worker_findings.h"

namespace redeliver::cli {

/// Keeps the output folder true while a test runs, so that it can be killed at any moment. The
/// reports say that they are incomplete, and have the findings so far.
class TestCheckpoint {
public:
    /// `typed` is the command line, without passwords.
    TestCheckpoint(const TestOptions& options, const WorkerFiles& files, std::string typed);

    /// Replaces the reports of an earlier run with ones that say "incomplete".
    void begin();
    /// Throws OutputError.
    void save(const tester::Result& so_far);
    /// The run ends without a result, for this reason.
    void give_up(const std::string& reason);
    /// Removes the files of its findings. Call it when the final reports have replaced its own.
    void remove() const;

private:
    using FindingKey = std::tuple<std::string, tester::Promise, std::vector<tester::PlannedFault>>;

    void add_findings(const tester::Result& result, std::vector<reports::ToldFinding>& told);
    void save_evidence(const tester::Result& result, const std::filesystem::path& folder);
    void write_reports();

    const TestOptions& options_;
    const WorkerFiles& files_;
    std::string typed_;
    /// The final report has its own copies, so that no finding is missing while it is written.
    TestOptions own_options_;
    WorkerFiles own_files_{own_options_, files_};
    std::map<FindingKey, reports::ToldFinding> saved_;
    std::set<std::shared_ptr<const tester::StoredRun>> saved_evidence_;
    tester::Result last_;
};

}  // namespace redeliver::cli
