#include "cli/workers/test_checkpoint.h"

#include <utility>

#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "cli/results/output_folder.h"
#include "cli/workers/test_shard.h"
#include "reports/tester/operation_words.h"
#include "reports/tester/summary.h"

namespace redeliver::cli {

namespace fs = std::filesystem;

TestCheckpoint::TestCheckpoint(const TestOptions& options, const WorkerFiles& files,
                               std::string typed)
    : options_(options),
      files_(files),
      typed_(std::move(typed)),
      own_options_{.command = options.command,
                   .setup = options.setup,
                   .folder = fs::path(files.folder()) / checkpoint_folder,
                   .worker_file = options.worker_file} {}

void TestCheckpoint::give_up(const std::string& reason) {
    last_.summary.stopped = reason;
    // Ignore write errors, because a run without findings needs no output folder.
    Writing().attempt([this] { write_reports(); });
}

void TestCheckpoint::save(const tester::Result& so_far) {
    last_ = so_far;
    write_reports();
    save_evidence(so_far, files_.folder());
    if (!so_far.survey) return;
    for (std::size_t i = 0; i < so_far.operations.size(); ++i)
        save_evidence(so_far.operations[i],
                      fs::path(files_.folder()) / folder_of(*so_far.survey, i));
    write_survey_file(options_, *so_far.survey, typed_);
}

void TestCheckpoint::save_evidence(const tester::Result& result, const fs::path& folder) {
    const tester::Moment began = tester::real_now();
    const bool may_wait = result.summary.stopped == tester::not_ended && began < next_evidence_;
    if (!result.stored || may_wait || !saved_evidence_.insert(result.stored).second) return;
    write_evidence_file(*result.stored, typed_, folder);
    // Large evidence is rewritten so seldom that this takes a hundredth of the run.
    constexpr int pause_factor = 100;
    constexpr std::chrono::milliseconds noticeable(200);
    if (const tester::Elapsed took = tester::real_now() - began; took > noticeable)
        next_evidence_ = began + pause_factor * took;
    // Remember only finished results. With --flow, later checkpoints pass in those of earlier HTTP
    // requests again, and their stored trials need not be rewritten.
    if (result.summary.stopped == tester::not_ended) saved_evidence_.erase(result.stored);
}

void TestCheckpoint::add_findings(const tester::Result& result,
                                  std::vector<reports::FindingReport>& told) {
    if (!result.campaign) return;
    for (const tester::Finding& finding : result.campaign->findings) {
        const FindingKey key = {result.setup.operation.label, finding.breach.promise,
                                faults_of(finding.plan)};
        if (!saved_.contains(key)) saved_.emplace(key, own_files_.keep(finding, result));
        told.push_back(saved_.at(key));
        told.back().finding = &finding;
    }
}

void TestCheckpoint::write_reports() {
    const tester::CampaignResult none;
    const tester::CampaignResult& campaign = last_.campaign ? *last_.campaign : none;
    reports::CampaignWords words{last_.summary};
    if (last_.campaign) words.facts = reports::record_facts(campaign);
    std::vector<reports::FindingReport> findings;
    if (!last_.survey) add_findings(last_, findings);
    for (std::size_t i = 0; last_.survey && i < last_.operations.size(); ++i) {
        words.operations.push_back(
            reports::operation_line(last_.survey->operations.at(i), last_.operations[i]));
        add_findings(last_.operations[i], findings);
    }
    if (options_.shard) mark_as_shard(options_, words);
    files_.keep_reports({.result = campaign,
                         .words = words,
                         .worker = files_.worker_line(),
                         .command = typed_,
                         .folder = files_.folder(),
                         .findings = findings,
                         .examples = {}});
}

void TestCheckpoint::remove() const {
    std::error_code ignored;
    for (const auto& [key, told] : saved_) {
        remove_finding_pages(fs::path(told.page).parent_path());
        remove_output(told.case_file);
    }
    if (!saved_.empty()) fs::remove(own_files_.folder(), ignored);
}

}  // namespace redeliver::cli
