#include "cli/test.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <thread>
#include <utility>

#include "bridge/processes/parallel_runner.h"
#include "bridge/system/not_testable.h"
#include "cli/errors.h"
#include "cli/files.h"
#include "cli/interruption.h"
#include "cli/test_brokers.h"
#include "cli/test_faults.h"
#include "cli/test_progress.h"
#include "cli/worker_findings.h"
#include "explore/processes/campaign.h"
#include "explore/processes/coverage.h"
#include "explore/processes/findings.h"
#include "explore/trial/trial.h"
#include "reports/processes/summary.h"
#include "reports/text/json_text.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {
namespace {

using processes::CampaignPlan;
using processes::CampaignResult;
using processes::Record;

/// Thrown into a running trial when --seconds and a short grace period have passed.
struct OutOfTime : std::exception {};

std::uint32_t jobs_for(const TestOptions& options) {
    if (options.jobs) return *options.jobs;
    // Where trials share a database or a file, one could repair what another has lost.
    if (options.setup.postgres || options.setup.effects) return 1;
    // Trials mostly wait, but starting their workers takes a core.
    constexpr std::uint32_t most = 8;
    return std::clamp(4 * std::thread::hardware_concurrency(), 4U, most);
}

/// How clients word the error UNKNOWN_TOPIC_OR_PARTITION.
bool lacks_a_topic(std::string_view log) {
    return std::ranges::any_of(
        std::array{"Unknown Topic", "Unknown topic", "UnknownTopic", "UNKNOWN_TOPIC"},
        [&](const char* words) { return log.find(words) != std::string_view::npos; });
}

/// One run of `redeliver test`.
class Testing {
public:
    Testing(const TestOptions& options, Streams& streams)
        : options_(options), streams_(streams), progress_(streams), files_(options) {}

    ExitCode run() {
        const ExitCode code = run_trials();
        if (const char* folder = std::getenv("REDELIVER_RUN_LOG")) log_run(folder, code);
        return code;
    }

private:
    /// tests/workers/compare_runs.py reads these files, to compare two builds.
    void log_run(const std::filesystem::path& folder, ExitCode code) {
        log_.add("command", typed_without_password());
        log_.add("exit_code", static_cast<int>(code));
        log_.add("seconds", progress_.seconds());
        const auto now = std::chrono::system_clock::now().time_since_epoch();
        write_file(folder / fmt::format("{}.json", now.count()), log_.text());
    }

    ExitCode run_trials() try {
        runner_.emplace(
            bridge::ProcessRunner::Options{.command = options_.command,
                                           .setup = options_.setup,
                                           .folder = options_.folder,
                                           .hidden_variables = hidden_variables(options_.setup),
                                           .other_brokers =
                                               [this](std::function<void()> attend) {
                                                   return make_other_brokers(options_.setup,
                                                                             std::move(attend));
                                               },
                                           .attend = [this](auto what) { attend(what); }},
            [this](std::function<void()> attend) {
                return make_broker(options_.setup, std::move(attend));
            },
            jobs_for(options_));
        if (!options_.jobs) runner_->adapt_to_load();
        runner_->accept(options_.known);
        return options_.replayed ? replay(*options_.replayed) : try_everything();
    } catch (const bridge::NotTestable& error) {
        report_failure(error);
        keep_reports_without_trials(error.what());
        return ExitCode::usage;
    } catch (const bridge::OtherBrokerFound&) {
        progress_.erase();
        throw;
    } catch (const OutOfTime&) {
        keep_reports_without_trials("--seconds ran out before the first trial");
        print("result", "inconclusive: --seconds ran out before the first trial");
        return ExitCode::inconclusive;
    }

    void attend(std::string_view waiting_for) {
        constexpr double grace_seconds = 2;
        Interruption::check();
        if (is_past_deadline(grace_seconds)) throw OutOfTime();
        progress_.show(waiting_for);
        if (!waiting_for.empty()) last_wait_ = waiting_for;
    }

    bool is_past_deadline(double grace) const {
        return options_.seconds &&
               progress_.seconds() >= static_cast<double>(*options_.seconds) + grace;
    }

    ExitCode try_everything() {
        CampaignResult result;
        const CampaignPlan plan = campaign_plan(result);
        std::exception_ptr failure;
        bool is_interrupted = false;
        try {
            processes::try_every_fault([this](const auto& trial) { return run_trial(trial); }, plan,
                                       [this](const Record& first) { print_baseline(first); },
                                       result);
            runner_->stop();
            if (!result.is_finished && is_past_deadline(0)) words_.stopped = "--seconds ran out";
        } catch (const OutOfTime&) {
            words_.stopped = "--seconds ran out";
            if (!result.is_planned && !last_wait_.empty())
                words_.stopped += " while waiting for " + last_wait_;
        } catch (const scenarios::Interrupted&) {
            words_.stopped = "the run was interrupted";
            is_interrupted = true;
        } catch (const bridge::NotTestable& error) {
            if (result.tried.empty() && result.findings.empty()) throw;
            words_.stopped = error.what();
            result.is_finished = false;
            failure = std::current_exception();
        }
        const ExitCode code = report(result, plan);
        if (is_interrupted) return Interruption::exit_code();
        if (!failure) return code;
        try {
            std::rethrow_exception(failure);
        } catch (const bridge::NotTestable& error) {
            report_failure(error);
        }
        return code == ExitCode::not_as_expected ? code : ExitCode::usage;
    }

    CampaignPlan campaign_plan(const CampaignResult& result) {
        return {
            .faults = faults_.faults,
            .known = options_.known,
            .lists_everything = options_.accepted && !std::filesystem::exists(*options_.accepted),
            .enough_findings = options_.enough_findings,
            .has_starts = options_.has_starts,
            .has_pairs = options_.faults_at_a_time > 1,
            .random = options_.random,
            .seed = options_.seed,
            .expected = runner_->alone().expected(),
            .workers = options_.setup.workers,
            .has_time = [this] { return !is_past_deadline(0); },
            .on_planned =
                [this, &result] {
                    progress_.set_stage(fmt::format("0 of {} trials", result.planned));
                    if (options_.format == Format::text)
                        print(reports::inferred_line(result.baseline, streams_.look));
                },
            .on_queued = [this](const auto& trials) { runner_->queue(trials); },
            .limits_long_outages =
                [this] {
                    const auto names = [](const auto& faults) {
                        return std::ranges::count(faults, processes::Fault::long_outage) > 0;
                    };
                    return !runner_->alone().has_worker_clock() && !names(options_.only) &&
                           !names(options_.with);
                },
            .on_trial =
                [this, &result](std::size_t done, std::size_t of) {
                    account_time(result);
                    progress_.set_stage(fmt::format("{} of {} trials", done, of));
                },
            .on_confirmed = [this](const processes::Finding& finding) { print_first(finding); },
            .is_hasty = [this] { return runner_->alone().is_hasty(); }};
    }

    Record run_trial(const processes::TrialPlan& plan) {
        Record record = runner_->run(plan);
        if (record.ending == Record::Ending::undecided && undecided_logs_.empty())
            undecided_logs_ = record.logs;
        return record;
    }

    ExitCode replay(const processes::Case& recorded) {
        // The trials without faults show what an idle worker and a finished message look like.
        const auto run = [this](const processes::TrialPlan& plan) { return runner_->run(plan); };
        const processes::TrialPlan plan = {.fault = recorded.fault,
                                           .then = recorded.then,
                                           .processes = processes::Processes::fresh,
                                           .clock = recorded.clock};
        Record record = run({.processes = processes::Processes::fresh});
        if (has_single_message(plan)) processes::find_injection_points(run, record);
        if (plan.fault || plan.clock == processes::Clock::runs) record = run(plan);
        runner_->stop();
        print(reports::timeline(record, streams_.look));
        if (record.ending == Record::Ending::undecided || (plan.fault && !record.was_struck)) {
            print("undecided",
                  record.why.empty() ? "the step of a planned fault never came" : record.why);
            return ExitCode::inconclusive;
        }
        const std::vector<processes::Breach> breaches = judge(record, runner_->alone().expected());
        for (const processes::Breach& breach : breaches) {
            const std::string key =
                breach.message == 0 ? "" : record.keys.at(breach.message - 1) + "  ";
            print(info_of(breach.promise).breach,
                  key + reports::sentence({.breach = breach, .plan = plan, .record = record}));
        }
        for (const processes::EndedWorker& ended : record.ended)
            print(reports::output_lines(*ended.log));
        for (const processes::DeafWorker& deaf : record.deaf)
            print(reports::output_lines(*deaf.log));
        if (breaches.empty())
            print("held", record.order.empty()
                              ? "no message is lost, repeated or left unfinished"
                              : "no message is lost, repeated, overtaken or left unfinished");
        return breaches.empty() ? ExitCode::as_expected : ExitCode::not_as_expected;
    }

    void print(const std::string& lines) {
        progress_.erase();
        streams_.out.print(lines);
        streams_.out.flush();
    }
    void print(std::string_view label, const std::string& text) {
        print(reports::labelled(label, text, streams_.look));
    }

    void print_baseline(const Record& first) {
        words_.effects_from = runner_->alone().effects().source();
        const auto repeats = [](const auto& each) { return each.second > 1; };
        if (std::ranges::all_of(first.effects, repeats))
            words_.notes.push_back(fmt::format(
                "without any fault, every message shows more than once in {}: if that is intended, "
                "choose an effect that shows once",
                words_.effects_from));
        if (options_.format != Format::text) return;
        if (!options_.setup.is_redis()) print("broker", runner_->alone().broker().description());
        print(reports::baseline_line(first, words_, streams_.look));
    }

    /// The user has something to look at while the remaining trials run.
    void print_first(const processes::Finding& finding) {
        if (options_.format == Format::json || std::exchange(has_first_, true)) return;
        const std::string key = finding.breach.message == 0
                                    ? ""
                                    : runner_->alone().shown_key(finding.breach.message) + " ";
        print("first",
              fmt::format("{} {}(found in {:.0f} s): {}", info_of(finding.breach.promise).breach,
                          key, std::ceil(progress_.seconds()), reports::sentence(finding)));
    }

    /// The group of trials that ran last gets the time since the others.
    void account_time(const CampaignResult& result) {
        double& latest = !result.random.tried.empty()   ? words_.on_random
                         : !result.pairs.tried.empty()  ? words_.on_pairs
                         : !result.starts.tried.empty() ? words_.on_starts
                                                        : words_.on_singles;
        latest = 0;
        latest = progress_.seconds() - words_.on_singles - words_.on_starts - words_.on_pairs -
                 words_.on_random;
    }

    /// Writes the files first: after SIGHUP, nobody may be reading the output.
    ExitCode report(const CampaignResult& result, const CampaignPlan& plan) {
        words_.seconds = progress_.seconds();
        account_time(result);
        words_.gaps =
            gaps_of(result, plan, options_.setup, runner_->alone().usage(), faults_.left_out);
        words_.passes = passes(result, words_.gaps);
        for (std::string& note : runner_->alone().notes()) words_.notes.push_back(std::move(note));
        if (!runner_->why_serial().empty())
            words_.notes.push_back(
                "trials ran one at a time, as with --jobs 1, in case the workers of different "
                "trials disturb each other: " +
                runner_->why_serial());
        Writing writing;
        std::vector<reports::ToldFinding> findings;
        for (const processes::Finding& each : result.findings) {
            findings.push_back({.finding = &each});
            writing.attempt([&] { findings.back() = files_.keep(each, runner_->alone()); });
        }
        if (options_.accepted) writing.attempt([&] { write_accepted(result); });
        if (!undecided_logs_.empty())
            writing.attempt([&] {
                words_.notes.push_back(
                    fmt::format("the workers' output in the first undecided trial is in {}",
                                fmt::join(files_.keep_logs(undecided_logs_, "undecided"), ", ")));
            });
        std::vector<reports::ToldFinding> examples;
        writing.attempt(
            [&] { examples = files_.keep_examples(result.examples, runner_->alone()); });
        keep_reports(result, findings, examples);
        log_.add("steps", reports::json_list(result.baseline.points.steps, [](const auto& step) {
                     return fmt::format("{} {} {}", step.command, step.message, step.occurrence);
                 }));
        log_.add("result", reports::Json::document(reports::worker_document(
                               result, words_, options_.command, findings)));
        print(options_.format == Format::json
                  ? reports::worker_document(result, words_, options_.command, findings)
                  : reports::summary(result, words_, findings, streams_.look));
        writing.finish();
        if (std::ranges::any_of(result.findings, &processes::Finding::is_confirmed))
            return ExitCode::not_as_expected;
        return words_.passes ? ExitCode::as_expected : ExitCode::inconclusive;
    }

    /// A run without findings needs no output folder, so a failure to write is only a note.
    void keep_reports(const CampaignResult& result,
                      const std::vector<reports::ToldFinding>& findings,
                      const std::vector<reports::ToldFinding>& examples) try {
        words_.index_page = files_.keep_reports({.result = result,
                                                 .words = words_,
                                                 .worker = files_.worker_line(),
                                                 .command = typed_without_password(),
                                                 .folder = options_.folder,
                                                 .findings = findings,
                                                 .examples = examples});
    } catch (const OutputError& error) {
        words_.notes.push_back(
            fmt::format("the index page and the files for CI are missing: {}", error.what()));
    }

    std::string typed_without_password() const {
        const std::optional<std::string>& url = options_.setup.postgres;
        if (!url) return streams_.typed;
        const std::string safe = processes::without_password(*url);
        return bridge::replaced(
            bridge::replaced(streams_.typed, reports::shell_word(*url), reports::shell_word(safe)),
            *url, safe);
    }

    /// CI must not take the files of an earlier run for the result of this one.
    void keep_reports_without_trials(const std::string& why) {
        if (options_.replayed) return;
        words_.stopped = why;
        words_.passes = false;
        keep_reports({}, {}, {});
    }

    /// A missing --accept file is written with everything that breaks now.
    void write_accepted(const CampaignResult& result) {
        if (std::filesystem::exists(*options_.accepted) || result.tried.empty()) return;
        // A violation without faults that did not recur must not accept itself under every fault.
        processes::KnownBreaches all;
        for (const processes::Finding& finding : result.findings)
            if (!finding.plan.fault && finding.is_confirmed() &&
                processes::KnownBreaches::can_accept(finding.breach, finding.plan))
                all.add(finding.breach, finding.plan);
        for (const auto& [breach, trial] : every_breach(result))
            if (trial.fault && !all.has(breach, trial)) all.add(breach, trial);
        write_file(std::filesystem::absolute(*options_.accepted),
                   all.text(options_.old_file.empty()));
        words_.notes.push_back(fmt::format("wrote {} to {}: the next run accepts these violations",
                                           reports::counted(all.size(), "line"),
                                           *options_.accepted));
    }

    void report_failure(const bridge::NotTestable& error) {
        std::string why = error.what();
        if (runner_)
            for (const std::string& refusal : runner_->alone().refusals()) why += "; " + refusal;
        if (options_.setup.is_kafka() && error.log() && lacks_a_topic(error.log()->text()))
            why +=
                "; if it produces to a topic that it does not ask for by name, create all its "
                "topics with --topic";
        std::string text = "redeliver: " + scenarios::printable(why) + "\n";
        if (const auto& log = error.log(); log && !log->text().empty()) {
            text += reports::output_lines(*log);
            Writing().attempt([&] {
                text += "log        " +
                        scenarios::printable(files_.keep_logs({log}, "failed").front()) + "\n";
            });
        }
        progress_.erase();
        streams_.err.print(text);
        streams_.err.flush();
    }

    const TestOptions& options_;
    Streams& streams_;
    TestProgress progress_;
    WorkerFiles files_;
    FaultChoice faults_ = choose_faults(options_);
    std::optional<bridge::ParallelRunner> runner_;
    reports::CampaignWords words_;
    WorkerFiles::Logs undecided_logs_;
    std::string last_wait_;
    bool has_first_ = false;
    reports::Json log_ = reports::Json::object();
};

}  // namespace

ExitCode test(const TestOptions& options, Streams& streams) {
    const Interruption interruption(Interruption::Hangup::handled);
    try {
        return Testing(options, streams).run();
    } catch (const bridge::OtherBrokerFound& found) {
        TestOptions again = options;
        for (char& letter : again.setup.broker.emplace(found.name))
            letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
        return Testing(again, streams).run();
    }
}

}  // namespace redeliver::cli
