#include "tester/campaign/baselines/background_work.h"

#include <algorithm>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/sandbox/restore_files.h"

namespace redeliver::tester {
namespace {

constexpr std::array<Milliseconds, 4> watches = timing::schedule_watches;

std::map<std::string, Elapsed> cpu_times_in(WorkerPool& pool) {
    std::map<std::string, Elapsed> times;
    for (const Worker& worker : pool.workers())
        if (worker.child && !worker.is_request) times[worker.service] += worker.cpu_time;
    return times;
}

bool changes_seeded_rows(const std::vector<Write>& writes) {
    return std::ranges::any_of(first_writes(writes),
                               [&](std::size_t first) { return writes[first].before.has_value(); });
}

}  // namespace

void refuse_failed_request(const ApplicationJob& job, const Record& record) {
    const std::string& failure = record.application.value().request_failure;
    if (failure.empty()) return;
    const auto log = std::ranges::find(record.logs, request_name, &WorkerLog::worker);
    throw NotTestable(job.setup.has_flows()
                          ? fmt::format("{} gets {} without any fault, when it is sent after "
                                        "the earlier jobs have finished",
                                        job.setup.operation.label, failure)
                          : fmt::format("the --request command failed without any fault: {}{}",
                                        failure, job.pool.port_hint()),
                      log != record.logs.end() ? *log : telling_log(record), record.logs);
}

void BackgroundWork::watch_idle() {
    if (watch_unless_slow()) return;
    try_request();
    if (job_.host.must_repeat()) return;
    const bool has_watched = watch_unless_slow();
    sim::ensure(has_watched, "the idle watch gives way to a request only once");
}

/// False if the watch was too slow to come before the first request.
bool BackgroundWork::watch_unless_slow() {
    const Shortcuts shortcuts = job_.context.shortcuts;
    const Milliseconds length = job_.idle_watch_length();
    if (length < timing::application_idle_watch) job_.evidence->facts().short_idle_watch = length;
    std::optional<Moment> deadline;
    if (job_.setup.has_request() && !has_tried_request_)
        deadline = real_now() + timing::slow_idle_watch + 3 * start_time_;
    std::map<std::string, Elapsed> before = cpu_times_in(job_.pool);
    const Record idle = parts_.horizon.watch({.idle_for = length}, deadline);
    for (const auto& [service, time] : cpu_times_in(job_.pool))
        job_.context.seen.service_times[service].idle = time - std::min(time, before[service]);
    if (job_.host.must_repeat()) return true;
    refuse_broken_baseline(idle);
    if (parts_.horizon.has_met_deadline()) {
        job_.context.shortcuts = shortcuts;
        return false;
    }
    for (const auto& [service, left] : idle.later_timers)
        parts_.roles.with_long_timers.insert(service);
    parts_.roles.learn_serving(idle, job_.pool);
    parts_.shared_wait.store({{Purpose::idle}, idle});
    job_.data.skip_writes();
    return true;
}

/// A wrong port or path must not wait for an idle watch that takes minutes. What the request leaves
/// in memory would pass for background, so this costs a start.
void BackgroundWork::try_request() {
    has_tried_request_ = true;
    if (job_.setup.has_flows()) {
        parts_.scripts.record_flows();
        return job_.host.prepare({Processes::fresh, start_reason::early_request});
    }
    // Every poll passes for a step, because the background is not known yet.
    const Calibration calibration = job_.context.calibration;
    const RequestHistory requests = job_.context.seen.requests;
    const Record record = job_.host.run_trial({.only_tries_request = true}, 1);
    job_.context.calibration = calibration;
    job_.context.seen.requests = requests;
    if (job_.host.must_repeat()) return;
    if (!record.ended.empty()) refuse_broken_baseline(record);
    if (!std::ranges::find(job_.pool.workers(), request_name, &Worker::service)->child)
        refuse_failed_request(job_, record);
    job_.host.prepare({Processes::fresh, start_reason::early_request});
}

/// The services find what their first start has left, so this also shows what a restart writes.
void BackgroundWork::start_second_time() {
    job_.pool.log_stacks(false);
    // After a full watch, the first baseline was hours ahead. Otherwise the next ones must be.
    const Milliseconds ahead = job_.evidence->facts().short_idle_watch
                                   ? job_.idle_watch_length() + timing::application_idle_watch
                                   : Milliseconds();
    parts_.horizon.watch_starts([&] {
        job_.host.prepare({Processes::fresh, start_reason::baseline, ahead});
    });
}

void BackgroundWork::before_start() {
    if (job_.setup.is_scheduled) set_clock_for_start();
    if (!parts_.horizon.is_watching()) return;
    job_.data.restore_servers(job_.context.seen.servers);
    if (job_.sandbox) files_before_start_ = job_.sandbox->files().list();
}

void BackgroundWork::after_start(const Record& start) {
    start_time_ = start.took;
    for (const auto& [service, time] : cpu_times_in(job_.pool))
        job_.context.seen.service_times[service].start = time;
    if (parts_.horizon.is_watching()) {
        parts_.shared_wait.store({{Purpose::idle, 0, 1}, without_runs(start)});
        const FileState before = std::exchange(files_before_start_, {});
        parts_.processes.set_own_files_exist(
            job_.sandbox && have_left_files(job_.sandbox->files(), before, job_.pool.processes()));
    }
    if (job_.setup.is_scheduled) undo_run_at_start();
}

/// Only a single replica shows how often the work is meant to run.
void BackgroundWork::stop_further_replicas() {
    for (Worker& worker : job_.pool.workers())
        if (worker.replica > 0) job_.pool.stop(worker);
}

/// The jumps of the idle watch are too long to measure a period, so it only shows whether to look.
std::optional<Record> BackgroundWork::watch_schedule() {
    if (!job_.context.tests_schedule || !job_.setup.compares_data() || !job_.pool.has_clock())
        return {};
    const Observation* const idle = job_.evidence->find(Purpose::idle);
    sim::ensure(idle != nullptr, "the idle watch comes before the watch of the schedule");
    if (series_in(idle->writes(), job_.setup.ignored).empty() &&
        !needs_longer_watch(idle->record, watches[1]))
        return {};
    if (!parts_.processes.restore_data())
        job_.host.prepare({Processes::fresh, start_reason::baseline});
    stop_further_replicas();
    // A scheduler may catch up on the hours that the restore has taken back.
    job_.host.run_trial({}, 0);
    job_.data.skip_writes();
    Record watch = parts_.horizon.watch({.is_schedule_watch = true, .staging = {watches.back()}});
    if (watch.ending == Record::Ending::undecided) return {};
    return watch;
}

/// Asked at the end of each of the `schedule_watches`.
bool BackgroundWork::needs_longer_watch(const Record& so_far, Milliseconds watched) const {
    if (job_.setup.horizon > model::TimeLimits().horizon && 2 * job_.horizon_length() > watched)
        return true;
    if (job_.setup.horizon && !job_.setup.is_scheduled && watched >= job_.idle_watch_length())
        return false;
    for (const Worker& worker : job_.pool.workers())
        for (const Elapsed left : worker.clock ? worker.clock->deadlines_longer_than(watched / 2)
                                               : std::vector<Elapsed>())
            if (left <= timing::latest_timer) return true;
    if (job_.setup.is_scheduled) {
        const ScheduledRuns runs(so_far, job_.recorder.so_far(so_far), job_.setup.ignored);
        return watched < job_.idle_watch_length() || runs.is_empty() ||
               (watched < watches[2] && !runs.have_recurred());
    }
    if (watched >= watches[1]) return false;
    const AllSeries seen = series_in(job_.recorder.so_far(so_far), job_.setup.ignored);
    return std::ranges::any_of(
        series_in(job_.evidence->find(Purpose::idle)->writes(), job_.setup.ignored),
        [&](const Series& each) { return !series_like(each, seen).period; });
}

Record BackgroundWork::run(const TrialPlan& plan, const Evaluator::Loop& loop) {
    // Days take too long beside heartbeats that no jump may pass, or a job that runs every minute.
    const std::int64_t most_jumps = job_.setup.is_scheduled || job_.setup.horizon ? 30'000 : 6000;
    const bool is_open_ended = plan.staging.watch_for == watches.back();
    const TimeOfDay began = job_.context.shared_time.time_of_day();
    const auto* next = watches.begin();
    std::int64_t jumps = 0;
    std::size_t events = 0;
    JumpPolicy policy = JumpPolicy::by_plan;
    TrialProgress progress = parts_.horizon.progress_of(plan);
    const TrialProgress::Status& status = progress.status();
    const std::optional<Milliseconds> period = runs() ? runs()->longest_period() : std::nullopt;
    bool has_skipped_runs = false;
    std::map<std::string, TimeOfDay> states;
    const Calibration calibration = job_.context.calibration;
    Record record = loop(plan, &job_.recorder, [&](const Record& so_far) {
        const auto elapsed =
            std::chrono::floor<Milliseconds>(job_.context.shared_time.time_of_day() - began);
        job_.recorder.read_unlogged();
        if (plan.fault && !plan.only_watches_schedule() &&
            elapsed > plan.staging.watch_for - job_.horizon_length() &&
            std::exchange(events, so_far.events.size()) != so_far.events.size())
            policy =
                progress.needs_many_polls(so_far) ? JumpPolicy::short_jumps : JumpPolicy::by_plan;
        if (period && policy == JumpPolicy::by_plan && !plan.is_probe &&
            parts_.horizon.may_shorten(plan) && progress.may_skip_later_runs(so_far, *period)) {
            has_skipped_runs = true;
            return JumpPolicy::end_trial;
        }
        if (status.is_finished && plan.fault) states.emplace(status.state, status.since);
        ++jumps;
        if (!is_open_ended || elapsed < *next || next + 1 == watches.end() ||
            policy == JumpPolicy::end_trial)
            return policy;
        const bool is_affordable =
            next == watches.begin() || jumps * (next[1] / *next) < most_jumps;
        if (!is_affordable || !needs_longer_watch(so_far, *next++)) policy = JumpPolicy::end_trial;
        jumps = 0;
        return policy;
    });
    if (plan.only_watches_schedule()) job_.context.calibration = calibration;
    if (record.ending == Record::Ending::undecided || has_skipped_runs) return record;
    // A state that has come only near the end has not been watched for long.
    for (const auto& [state, since] : states)
        if (state != status.state || since - began < plan.staging.watch_for / 2)
            job_.evidence->waits().note_time_in(
                state, state == status.state ? timing::far_future : Milliseconds());
    return record;
}

/// All trials then have the same dates and periods. Each begins with the data of the set-up.
void BackgroundWork::set_clock_for_start() {
    if (!scheduled_.start_time)
        scheduled_.start_time = quiet_time_after(std::chrono::system_clock::now());
    if (job_.pool.has_clock()) job_.context.shared_time.set_time_of_day(*scheduled_.start_time);
    for (Store* const store : job_.context.servers.stores()) store->begin();
}

/// A loop that works before it sleeps uses up the customers that are due, before any fault can
/// come. Its next run then gets them again.
void BackgroundWork::undo_run_at_start() {
    const auto has_calls = [](model::Server* server) {
        return !server->inbox() && !server->places().empty();
    };
    for (Store* const store : job_.context.servers.stores()) {
        const std::vector<Write> writes = store->take_writes();
        if (scheduled_.runs || writes.empty()) continue;
        has_start_written_ = true;
        scheduled_.undoes_start |= changes_seeded_rows(writes) ||
                                   std::ranges::any_of(job_.context.servers.all(), has_calls);
    }
    for (Store* const store : job_.context.servers.stores())
        if (scheduled_.undoes_start) store->undo();
}

void BackgroundWork::find_scheduled_runs() {
    if (!job_.pool.has_clock())
        throw NotTestable("scheduled runs cannot be tested in real time, and " +
                          job_.pool.why_real_time());
    stop_further_replicas();
    const Record watch = parts_.horizon.watch(
        {.idle_for = watches.back(), .is_schedule_watch = true, .staging = {watches.back()}});
    if (job_.host.must_repeat()) return;
    refuse_broken_baseline(watch);
    const TrialWrites& writes = *watch.application.value().writes;
    const ScheduledRuns runs(watch, writes, job_.setup.ignored);
    if (runs.is_empty() && has_start_written_ && !std::exchange(scheduled_.undoes_start, true)) {
        job_.host.prepare({Processes::fresh, start_reason::baseline});
        return find_scheduled_runs();
    }
    if (runs.is_empty())
        throw NotTestable(
            fmt::format("no scheduled run has an effect within {}: create the data that it works "
                        "on with --set-up, or give the application its work with --request",
                        time_text(length_of(writes))),
            telling_log(watch));
    scheduled_.runs = std::make_shared<const ScheduledRuns>(runs);
    runs.mark_requests(watch, job_.context.seen.requests);
    parts_.roles.learn_serving(watch, job_.pool);
    parts_.shared_wait.store({{Purpose::schedule}, watch});
    parts_.shared_wait.store({{Purpose::idle}, without_runs(watch)});
    // A process remembers its last run, and its clock cannot go back.
    job_.evidence->facts().needs_fresh_processes = true;
    job_.host.prepare({Processes::fresh, start_reason::baseline});
}

Record BackgroundWork::without_runs(Record idle) const {
    auto& writes = idle.application.value().writes;
    if (scheduled_.runs && writes)
        writes = std::make_shared<const TrialWrites>(scheduled_.runs->background_of(*writes));
    return idle;
}

}  // namespace redeliver::tester
