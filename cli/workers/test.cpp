#include "cli/workers/test.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/results/output_folder.h"
#include "cli/workers/shard_sources.h"
#include "cli/workers/test_checkpoint.h"
#include "cli/workers/test_display.h"
#include "cli/workers/test_shard.h"
#include "cli/workers/worker_findings.h"
#include "reports/tester/operation_words.h"
#include "reports/tester/summary.h"
#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/campaign/result/findings_to_accept.h"
#include "tester/campaign/run.h"
#include "tester/campaign/stored/evidence_file.h"
#include "tester/setup/application.h"
#include "tester/setup/built_in.h"
#include "tester/setup/given_secrets.h"
#include "tester/setup/worker_file.h"
#include "tester/world/process/last_output.h"
#include "tester/world/servers/database_address.h"

namespace redeliver::cli {
namespace {

std::string without_passwords(std::string typed, const tester::Setup& setup) {
    for (const std::optional<std::string>& url : {setup.postgres, setup.mysql, setup.mongodb}) {
        if (!url) continue;
        const std::string safe = tester::without_password(*url);
        typed = tester::replaced(typed, reports::shell_word(*url), reports::shell_word(safe));
        typed = tester::replaced(typed, *url, safe);
    }
    return typed;
}

/// Writes and prints the result of one run.
class TestReport {
public:
    TestReport(const TestOptions& options, const tester::Result& result, const WorkerFiles& files,
               Streams& streams, TestDisplay& display)
        : options_(options), result_(result), files_(files), streams_(streams), display_(display) {}

    ExitCode write() {
        learn_secrets_of(result_);
        const ExitCode code = write_and_choose_code();
        if (const char* const folder = std::getenv("REDELIVER_RUN_LOG")) log_run(folder, code);
        return code;
    }

    bool has_written_index() const { return !words_.index_page.empty(); }

private:
    ExitCode write_and_choose_code() {
        if (result_.replay) return write_replay(*result_.replay);
        const ExitCode code =
            result_.campaign ? write_campaign(*result_.campaign) : ExitCode::inconclusive;
        if (result_.failure && !result_.is_interrupted) write_failure(*result_.failure);
        if (!result_.campaign && !options_.replayed) {
            if (options_.shard && !result_.is_interrupted) keep_shard({}, {});
            if (options_.shard) mark_as_shard(options_, words_);
            keep_reports({}, {});
        }
        if (result_.is_interrupted) {
            if (!result_.campaign) print_inconclusive();
            return Interruption::exit_code();
        }
        if (result_.has_internal_error) {
            display_.complain(fmt::format("redeliver: {}; this is a bug in redeliver\n",
                                          scenarios::printable(words_.stopped)));
            return code == ExitCode::not_as_expected ? code : ExitCode::harness;
        }
        if (result_.failure) return code == ExitCode::not_as_expected ? code : ExitCode::usage;
        if (!result_.campaign) print_inconclusive();
        return code;
    }

    void print_inconclusive() {
        display_.print("result", shard_prefix(words_) + "inconclusive: " + words_.stopped);
    }

    ExitCode write_replay(const tester::Result::Replay& replay) {
        const auto& [plan, record, breaches, labels] = replay;
        display_.print(reports::timeline(record, labels, streams_.look));
        if (record.ending == tester::Record::Ending::undecided ||
            (plan.fault && !record.was_struck)) {
            display_.print("undecided", record.why.empty()
                                            ? "the step of a planned fault never came"
                                            : record.why);
            return ExitCode::inconclusive;
        }
        for (const tester::Breach& breach : breaches) {
            const tester::Finding finding = {
                .breach = breach, .plan = plan, .record = record, .labels = labels};
            const std::string key = breach.message == 0 || record.application
                                        ? ""
                                        : record.keys.at(breach.message - 1) + "  ";
            display_.print(info_of(breach.promise).breach,
                           key + reports::in_words(finding).sentence);
            display_.print(reports::rows_and_questions(reports::in_words(finding), streams_.look));
        }
        for (const tester::EndedWorker& ended : record.ended)
            display_.print(reports::output_lines(*ended.log));
        for (const tester::DeafWorker& deaf : record.deaf)
            display_.print(reports::output_lines(*deaf.log));
        if (!breaches.empty()) return ExitCode::not_as_expected;
        tester::CampaignResult alone;
        if (plan.fault)
            alone.tried = {
                {.fault = *plan.fault, .then = plan.then, .assumptions = assumptions_in(record)}};
        else
            alone.calm = record;
        const auto questions = raise_questions(alone, options_.setup.claims);
        for (const tester::Question& question : questions)
            display_.print(reports::question_lines(question, streams_.look));
        if (!questions.empty()) return ExitCode::inconclusive;
        display_.print("held", record.order.empty()
                                   ? "no message is lost, repeated or left unfinished"
                                   : "no message is lost, repeated, overtaken or left unfinished");
        return ExitCode::as_expected;
    }

    /// Writes a full set of reports for each operation (an HTTP request of a --flow script), each
    /// in a folder of its own.
    void keep_operations(const tester::FlowSurvey& survey, Writing& writing) {
        for (std::size_t i = 0; i < survey.operations.size(); ++i) {
            const tester::Result& own = result_.operations.at(i);
            words_.operations.push_back(reports::operation_line(survey.operations[i], own));
            const TestOptions options = {
                .command = options_.command,
                .setup = options_.setup,
                .folder = std::filesystem::path(files_.folder()) / folder_of(survey, i),
                .worker_file = options_.worker_file};
            if (!own.campaign) continue;
            const WorkerFiles files(options, files_);
            TestReport report(options, own, files, streams_, display_);
            report.keep_files(*own.campaign, writing);
            words_.operations.back().page = report.words_.index_page;
            findings_.insert(findings_.end(), report.findings_.begin(), report.findings_.end());
        }
        std::ranges::stable_sort(
            findings_, {}, [](const reports::FindingReport& each) { return each.finding->rank(); });
        if (!files_.are_for_review())
            writing.attempt([&] { write_survey_file(options_, survey, typed_without_password()); });
    }

    void keep_findings(const tester::CampaignResult& campaign, Writing& writing) {
        for (const tester::Finding& each : campaign.findings) {
            findings_.push_back(reports::in_words(each));
            writing.attempt([&] { findings_.back() = files_.keep(each, result_); });
        }
    }

    void keep_files(const tester::CampaignResult& campaign, Writing& writing) {
        words_.facts = reports::record_facts(campaign);
        result_.survey ? keep_operations(*result_.survey, writing)
                       : keep_findings(campaign, writing);
        if (options_.accepted) writing.attempt([&] { write_accepted(campaign); });
        if (!result_.undecided_logs.empty())
            writing.attempt([&] {
                words_.notes.push_back(fmt::format(
                    "the workers' output in the first undecided trial is in {}",
                    fmt::join(files_.keep_logs(result_.undecided_logs, "undecided"), ", ")));
            });
        if (!result_.last_logs.empty())
            writing.attempt([&] {
                const std::filesystem::path first =
                    files_.keep_logs(result_.last_logs, "stopped").at(0);
                words_.notes.push_back("the last output of the services is in " +
                                       first.parent_path().string());
            });
        std::vector<reports::FindingReport> examples;
        writing.attempt([&] { examples = files_.keep_examples(campaign.examples, result_); });
        if (result_.stored) keep_evidence(*result_.stored);
        if (options_.shard && !files_.are_for_review() && !result_.survey)
            writing.attempt([&] {
                // Rethrow any earlier write error first: a shard that lacks the files of a finding
                // must not look complete.
                writing.finish();
                keep_shard(campaign, examples);
            });
        if (options_.shard) mark_as_shard(options_, words_);
        keep_reports(campaign, examples);
    }

    /// Writes the files, and then prints the summary. The files come first, because after SIGHUP
    /// the terminal may be gone.
    ExitCode write_campaign(const tester::CampaignResult& campaign) {
        streams_.has_violation =
            std::ranges::any_of(campaign.findings, &tester::Finding::is_confirmed);
        Writing writing;
        keep_files(campaign, writing);
        // If no report page could be written, print all details to the terminal.
        words_.is_verbose = options_.is_verbose || words_.index_page.empty();
        display_.print(options_.is_json
                           ? reports::worker_document(campaign, words_, options_.command, findings_)
                           : reports::summary(campaign, words_, findings_, streams_.look));
        writing.finish();
        if (streams_.has_violation) return ExitCode::not_as_expected;
        return words_.passes ? ExitCode::as_expected : ExitCode::inconclusive;
    }

    reports::WorkerRun whole_run(const tester::CampaignResult& campaign,
                                 const std::vector<reports::FindingReport>& examples) const {
        return {.result = campaign,
                .words = words_,
                .worker = files_.worker_line(),
                .command = typed_without_password(),
                .folder = files_.folder(),
                .findings = findings_,
                .examples = examples};
    }

    void keep_shard(const tester::CampaignResult& campaign,
                    const std::vector<reports::FindingReport>& examples) const {
        write_test_shard(options_, whole_run(campaign, examples),
                         result_.failure ? result_.failure->what() : "");
    }

    /// Writes the index page and the files for CI. A write error only becomes a note, because a run
    /// without findings needs no output folder.
    void keep_reports(const tester::CampaignResult& campaign,
                      const std::vector<reports::FindingReport>& examples) try {
        words_.index_page = files_.keep_reports(whole_run(campaign, examples));
    } catch (const OutputError& error) {
        words_.notes.push_back(
            fmt::format("the index page and the files for CI are missing: {}", error.what()));
    }

    /// Writes the evidence file for `redeliver review`. The verdict does not depend on it, so a
    /// write error only becomes a note.
    void keep_evidence(const tester::StoredRun& run) try {
        write_evidence_file(run, typed_without_password(), files_.folder());
    } catch (const std::exception& error) {
        words_.notes.push_back(
            fmt::format("the evidence for a review is missing: {}", error.what()));
    }

    std::string typed_without_password() const {
        return without_passwords(streams_.typed, options_.setup);
    }

    /// If the --accept file does not exist, creates it with every violation of this run. Does
    /// nothing if no single fault was tried.
    void write_accepted(const tester::CampaignResult& campaign) {
        if (std::filesystem::exists(*options_.accepted) || campaign.tried.empty()) return;
        if (result_.is_interrupted || Interruption::has_come()) {
            words_.notes.push_back(*options_.accepted +
                                   " is not written, because the run was interrupted");
            return;
        }
        const tester::KnownBreaches all =
            accepting_everything(campaign, result_.setup.is_application());
        write_file(std::filesystem::absolute(*options_.accepted), all.proposed_text());
        words_.notes.push_back(fmt::format(
            "wrote {} to {}: the next run accepts these violations",
            reports::counted(all.size(), result_.setup.is_application() ? "item" : "line"),
            *options_.accepted));
        if (!all.answers().empty())
            words_.notes.push_back(
                fmt::format("{} also has a yes for every question, so read it: a yes that is "
                            "commented out could hide much, and counts only once you remove its #",
                            *options_.accepted));
    }

    void write_failure(const tester::NotTestable& error) {
        std::string text =
            "redeliver: " + scenarios::printable(display_.without_shown_notices(error.what())) +
            "\n";
        const auto& log = error.log();
        tester::NotTestable::Logs logs;
        if (log && !log->text().empty()) {
            text += reports::output_lines(*log);
            logs = {log};
        }
        const std::vector<std::string> of_services = tester::last_output_of_services(
            error, {tester::request_name, tester::rival_name, tester::prepare_name});
        for (const std::string& line : of_services)
            text += fmt::format("{:<11}{}\n", &line == &of_services.front() ? "service" : "",
                                scenarios::printable(line));
        if (!logs.empty() || !of_services.empty()) {
            Writing().attempt([&] {
                for (const auto& other : error.other_logs())
                    if (other != log && !other->text().empty()) logs.push_back(other);
                for (const std::string& path : files_.keep_logs(logs, "failed"))
                    text += "log        " + scenarios::printable(path) + "\n";
            });
        }
        display_.complain(text);
    }

    /// tests/workers/compare_runs.py reads these files, to compare two builds.
    void log_run(const std::filesystem::path& folder, ExitCode code) const {
        reports::Json log = {{"command", typed_without_password()},
                             {"exit_code", static_cast<int>(code)},
                             {"seconds", display_.seconds()}};
        if (const auto& campaign = result_.campaign) {
            log.add("steps",
                    reports::json_list(campaign->baseline.points.steps, [](const auto& step) {
                        return fmt::format("{} {} {}", step.name(), step.message, step.occurrence);
                    }));
            log.add("result", reports::Json::document(reports::worker_document(
                                  *campaign, words_, options_.command, findings_)));
        }
        const auto now = std::chrono::system_clock::now().time_since_epoch();
        write_file(folder / fmt::format("{}.json", now.count()), log.text());
        std::error_code ignored;
        if (result_.stored)
            std::filesystem::copy_file(
                std::filesystem::path(files_.folder()) / tester::evidence_file_name,
                folder / fmt::format("{}.jsonl.gz", now.count()), ignored);
    }

    const TestOptions& options_;
    const tester::Result& result_;
    const WorkerFiles& files_;
    Streams& streams_;
    TestDisplay& display_;
    reports::CampaignWords words_{result_.summary};
    std::vector<reports::FindingReport> findings_;
};

}  // namespace

ExitCode test(const TestOptions& options, Streams& streams) {
    if (options.prints_schema) {
        streams.out.print(tester::worker_file_schema());
        return ExitCode::as_expected;
    }
    const Interruption interruption(Interruption::Hangup::handled);
    if (options.shard) write_shard_sources(options);
    const WorkerFiles files(options);
    TestCheckpoint checkpoint(options, files, without_passwords(streams.typed, options.setup));
    TestDisplay display(options, streams, [&](const auto& so_far) { checkpoint.save(so_far); });
    if (const std::string risks = isolation_warning(options.setup); !risks.empty())
        display.warn("warning", risks);
    for (const std::string& name : missing_secrets(options))
        display.warn("warning",
                     fmt::format("the commands have a mark in place of the secret {0}: set the "
                                 "variable {0}{1}",
                                 name, options.replayed ? ", or add the test's worker file" : ""));
    const tester::Topology topology = topology_of(options);
    if (!options.replayed) remove_earlier_findings(files.folder());
    std::optional<tester::Result> result;
    try {
        result = tester::run(options, topology, display);
    } catch (const std::exception& error) {
        if (!options.replayed) checkpoint.give_up(error.what());
        throw;
    }
    TestReport report(options, *result, files, streams, display);
    const ExitCode code = report.write();
    if (report.has_written_index()) checkpoint.remove();
    return code;
}

ExitCode report_review(const TestOptions& options, const tester::Result& result, Streams& streams) {
    const WorkerFiles files(options, WorkerFiles::Use::review);
    TestDisplay display(options, streams);
    if (!result.survey) display.on_first_trial(result.campaign.value().calm, result);
    return TestReport(options, result, files, streams, display).write();
}

}  // namespace redeliver::cli
