// What a ProcessRunner does for an application: its baselines, the verdict from its data, and the
// probe for deaf services.

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "tester/campaign/process_runner.h"
#include "tester/campaign/set_up_command.h"
#include "tester/checks/checks.h"
#include "tester/process/not_testable.h"
#include "tester/sandbox/restore_files.h"

namespace redeliver::tester {
namespace {

/// Today in any time zone.
std::vector<std::string> recent_days() {
    std::vector<std::string> days;
    const auto today = std::chrono::floor<std::chrono::days>(std::chrono::system_clock::now());
    for (const int offset : {-1, 0, 1}) {
        const std::chrono::year_month_day day = today + std::chrono::days{offset};
        days.push_back(fmt::format("{}-{:02}-{:02}", int{day.year()}, unsigned{day.month()},
                                   unsigned{day.day()}));
    }
    return days;
}

std::shared_ptr<const WorkerLog> log_of(const Record& record, std::string_view worker) {
    const auto found = std::ranges::find(record.logs, worker, &WorkerLog::worker);
    return found == record.logs.end() ? nullptr : *found;
}

bool lacks_work(const ApplicationResult& result) {
    return std::ranges::count(result.differences, TableDifference::Kind::lost,
                              &TableDifference::kind) > 0;
}

/// The timeline and the page end with the tables that differ.
void log_differences(Record& record) {
    for (const TableDifference& difference : record.application.value().differences) {
        const Event last = record.events.back();
        record.events.push_back({.kind = Event::Kind::compared,
                                 .at = last.at + timing::event_gap,
                                 .message = 1,
                                 .what = difference_text(difference),
                                 .broker_time = last.broker_time});
    }
}

}  // namespace

void ProcessRunner::copy_data() {
    const auto attend = [&] { options_.attend("the --set-up command"); };
    data_.copy_originals();
    application_.seed = data_.make_seed(
        options_.setup.set_up ? run_set_up(options_.setup, servers_, gate_, pool_, attend)
                              : std::vector<Gate::Input>());
}

void ProcessRunner::begin_data() {
    data_.begin();
    starts_at_begin_ = pool_.starts();
}

bool ProcessRunner::restore_data() {
    if (application_.has_files_per_process && pool_.starts() != starts_at_begin_) return false;
    return data_.restore(seen_.servers, pool_.processes());
}

void ProcessRunner::report_refusals() {
    constexpr std::size_t most_refusals = 10;
    const auto is_served = [&](std::uint16_t port) {
        return gate_.has_listened_on(port) ||
               std::ranges::count(network_.ports(), port, &PrivateNetwork::Route::port) > 0;
    };
    std::vector<Sandbox::Refusal> refusals = sandbox_->take_refusals(is_served);
    for (const std::string& host : network_.take_unserved())
        refusals.push_back({host, PrivateNetwork::refusal_of(host)});
    for (const auto& [server, text] : refusals) {
        if (!server.empty()) seen_.other_servers.insert(server);
        if (other_refusals_.size() < most_refusals && other_refusals_.insert(text).second)
            options_.on_refusal(text);
    }
}

Record ProcessRunner::run_baseline() {
    Record record = run_trial({}, 1);
    if (must_repeat_) return record;
    refuse_broken_baseline(record);
    if (const std::string& failure = record.application.value().request_failure; !failure.empty()) {
        const auto log = log_of(record, request_name);
        throw NotTestable(fmt::format("the --request command failed without any fault: {}{}",
                                      failure, pool_.port_hint()),
                          log && !log->text().empty() ? log : telling_log(record));
    }
    return record;
}

/// Watches what the services do without a request: while they are idle, and when they restart.
std::vector<Changes> ProcessRunner::watch_background() {
    const Record idle = run_trial({.idle_for = timing::application_idle_watch}, 0);
    if (must_repeat_) return {};
    refuse_broken_baseline(idle);
    std::vector<Changes> background = {data_.changes()};
    stop();
    const FileState files = sandbox_ ? sandbox_->files().list() : FileState();
    start_missing();
    refuse_broken_baseline(run_trial({}, 0));
    application_.has_files_per_process =
        sandbox_ && have_left_files(sandbox_->files(), files, pool_.processes());
    background.push_back(data_.changes());
    return background;
}

/// The first baseline runs hours after the others on the workers' clock, so that times differ.
Record ProcessRunner::learn_application() {
    constexpr int baseline_count = 3;
    DataComparison::Evidence evidence = {.baselines = {},
                                         .background = watch_background(),
                                         .ignored = options_.setup.ignored,
                                         .recent_days = recent_days()};
    if (must_repeat_) return {};
    begin_data();
    Record record = run_baseline();
    if (!options_.setup.compares_data()) {
        // A service may rely on a file that its first request has made, such as a folder for
        // uploads.
        if (must_repeat_ || !data_.has_left_files(pool_.processes())) return record;
        const bool had_effect = record.effects.contains(1);
        if (restore_data()) {
            record = run_trial({}, 1);
            if (record.application.value().request_failure.empty() && record.ended.empty() &&
                record.effects.contains(1) == had_effect)
                return record;
        }
        application_.needs_fresh_processes = true;
        prepare(Processes::fresh);
        return run_baseline();
    }
    for (int i = 1; !must_repeat_; ++i) {
        evidence.baselines.push_back(record.application.value().changes);
        if (i == baseline_count) break;
        prepare(Processes::fresh);
        record = run_baseline();
    }
    if (must_repeat_) return record;
    const auto comparison = std::make_shared<const DataComparison>(evidence);
    if (comparison->baseline().empty()) {
        std::set<std::string> left_out = comparison->background();
        left_out.insert(comparison->unstable().begin(), comparison->unstable().end());
        throw NotTestable(
            fmt::format(
                "without any fault, the {} changes no data that redeliver compares{}: name "
                "the database with --postgres, --mysql, --mongodb or --sqlite",
                options_.setup.request ? "request" : "message",
                left_out.empty() ? "" : fmt::format(" (left out: {})", fmt::join(left_out, ", "))),
            telling_log(record));
    }
    application_.comparison = comparison;
    record.application.value().changes = comparison->baseline();

    // A service may remember in its own memory what restoring the data has taken back.
    application_.needs_fresh_processes = !restore_data();
    if (application_.needs_fresh_processes) return record;
    const ApplicationResult again = run_trial({}, 1).application.value();
    application_.needs_fresh_processes =
        !again.request_failure.empty() || !again.differences.empty();
    return record;
}

void ProcessRunner::conclude_application(Record& record) {
    ApplicationResult& result = record.application.value();
    if (record.ending == Record::Ending::undecided) return;
    if (options_.setup.compares_data()) {
        record.effects = expected();
        result.changes = data_.changes();
        if (const auto& comparison = application_.comparison) {
            result.changes = comparison->normalized(result.changes);
            result.differences = comparison->differences(result.changes);
            log_differences(record);
        }
    }
    const bool is_missing = lacks_work(result) || !record.effects.contains(1);
    for (const auto& [place, is_in_log] : data_.leftovers()) {
        if (is_in_log && !is_missing) continue;
        record.left = {1};
        record.last_seen_in[1] = place;
        record.ending = Record::Ending::unfinished;
        can_keep_ = false;
    }
    const bool is_refused = !result.request_failure.empty() && result.changes.empty();
    if (is_missing && !is_refused && !record.has_worker_clock && record.ended.empty()) {
        record.ending = Record::Ending::undecided;
        record.why = fmt::format(
            "work is missing after {} s, and in real time redeliver cannot tell whether a timer "
            "would do it later",
            options_.setup.patience.count());
    }
    if (!calibration_.has_baseline && !record.steps.empty()) application_.steps = record.steps;
}

/// The data of one request shows nothing about the next. So a service that has seen an error must
/// serve another one. A pool may hold broken connections, each of which fails once.
void ProcessRunner::probe_application(Record& record) {
    constexpr int attempts = 3;
    const auto is_suspect = [](const Worker& worker) {
        return worker.child && worker.is_disturbed;
    };
    if (application_.needs_fresh_processes || record.ending == Record::Ending::undecided ||
        !record.ended.empty() || std::ranges::none_of(pool_.workers(), is_suspect))
        return;
    // A replica that still reads would hide one that does not.
    const auto is_silent = [&](const Worker& worker) {
        return is_suspect(worker) && worker.has_read && !worker.is_listening();
    };
    for (const Worker& silent : pool_.workers())
        for (Worker& other : pool_.workers())
            if (is_silent(silent) && other.child && other.service == silent.service &&
                !is_silent(other)) {
                pool_.stop(other);
                record.is_deafness_hidden = true;
                can_keep_ = false;
            }
    Record probe;
    for (int i = 0; i < attempts; ++i) {
        if (!restore_data()) {
            application_.has_skipped_probe = true;
            can_keep_ = false;
            return;
        }
        probe = run_trial({.confirms = i + 1 == attempts, .is_probe = true}, 1);
        const ApplicationResult& result = probe.application.value();
        if (probe.ending == Record::Ending::undecided ||
            (result.request_failure.empty() && !lacks_work(result) && probe.effects.contains(1))) {
            record.is_deafness_hidden = false;
            return;
        }
        can_keep_ = false;
    }
    // The first step that is missing shows who is deaf. Later services may have got no work.
    const std::vector<Step>& steps = application_.steps;
    if (steps.empty()) return;
    const Step& missing = *std::ranges::find_if(
        steps.begin(), steps.end() - 1,
        [&](const Step& step) { return std::ranges::count(probe.steps, step) == 0; });
    for (const Worker& worker : pool_.workers()) {
        if (!worker.child || worker.service != missing.service) continue;
        const Event last = record.events.back();
        record.deaf.push_back({worker.name, worker.log});
        record.events.push_back(
            {.kind = Event::Kind::deaf,
             .at = last.at + timing::event_gap,
             .who = worker.name,
             .what = "is alive, and does not do its part of three more requests",
             .broker_time = last.broker_time});
    }
}

}  // namespace redeliver::tester
