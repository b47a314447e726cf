// The trials without faults, which show what is right.

#include <algorithm>

#include <fmt/format.h>

#include "tester/campaign/ending_evaluator.h"
#include "tester/campaign/evidence_gaps.h"
#include "tester/messages/request_history.h"
#include "tester/process/not_testable.h"
#include "tester/sandbox/restore_files.h"

namespace redeliver::tester {

/// A wrong port or path must not wait for the idle watch, which can take minutes.
void EndingEvaluator::try_request() {
    // Every poll passes for a step, because the background is not known yet.
    const Calibration calibration = context_.calibration;
    const RequestHistory requests = context_.seen.requests;
    const Record record = host_.run_trial({.only_tries_request = true}, 1);
    context_.calibration = calibration;
    context_.seen.requests = requests;
    if (host_.must_repeat()) return;
    if (!record.ended.empty()) refuse_broken_baseline(record);
    if (!std::ranges::find(pool_.workers(), request_name, &Worker::service)->child)
        refuse_failed_request(record);
    host_.prepare(Processes::fresh, {});
}

void EndingEvaluator::refuse_failed_request(const Record& record) const {
    const std::string& failure = record.application.value().request_failure;
    if (failure.empty()) return;
    const auto log = std::ranges::find(record.logs, request_name, &WorkerLog::worker);
    throw NotTestable(
        fmt::format("the --request command failed without any fault: {}{}", failure,
                    pool_.port_hint()),
        log != record.logs.end() && !(*log)->text().empty() ? *log : telling_log(record),
        record.logs);
}

/// Watches what the services do without a request: while they are idle, and when they restart.
void EndingEvaluator::watch_background() {
    host_.take_refused();
    const Record idle = host_.run_trial({.idle_for = timing::application_idle_watch}, 0);
    if (host_.must_repeat()) return;
    refuse_broken_baseline(idle);
    refused_while_idle_ = host_.take_refused();
    for (const auto& [service, left] : idle.later_timers) facts_.scheduled.insert(service);
    add({{Purpose::idle}, idle});
    host_.stop();
    const FileState files = sandbox_ ? sandbox_->files().list() : FileState();
    host_.start_missing();
    refuse_broken_baseline(add({{Purpose::idle, 0, 1}, host_.run_trial({}, 0)}).record);
    facts_.has_files_per_process =
        sandbox_ && have_left_files(sandbox_->files(), files, pool_.processes());
}

Record EndingEvaluator::run_baseline(const TrialPlan& plan) {
    host_.take_refused();
    Record record = host_.run_trial(plan, 1);
    if (host_.must_repeat()) return record;
    refuse_broken_baseline(assessed(plan, record));
    refuse_failed_request(record);
    std::set<std::string> refused = host_.take_refused();
    std::erase_if(refused, [&](const std::string& host) {
        return refused_while_idle_.contains(host) || is_ignored(setup_.ignored, host);
    });
    if (!refused.empty())
        throw NotTestable(
            fmt::format("the baseline could not reach {}, so it may show only what the application "
                        "does after an error: if the request does not need that, add --ignore {}",
                        listed(refused), fmt::join(refused, " --ignore ")),
            telling_log(record));
    if (!record.steps.empty()) seen().steps = record.steps;
    facts_.scalable = record.application.value().scalable;
    seen().replicable = context_.may_add_replicas ? facts_.scalable : std::set<std::string>();
    for (const Service& service : context_.topology.services)
        if (service.replicas > 1) seen().replicable.insert(service.name);
    return record;
}

/// The first baseline runs hours after the others on the workers' clock, so that times differ.
/// The second is slow, so that durations do.
Record EndingEvaluator::learn(const TrialPlan& /*plan*/, std::uint32_t /*messages*/) {
    shared_ = std::make_shared<Shared>(setup_);
    spare_baselines_.clear();
    if (setup_.has_request() && !std::exchange(has_tried_request_, true)) try_request();
    if (host_.must_repeat()) return {};
    is_watching_background_ = true;
    watch_background();
    is_watching_background_ = false;
    if (host_.must_repeat()) return {};
    begin_data();
    if (!setup_.compares_data()) return learn_by_key();
    Record record;
    for (std::uint32_t i = 0; i < baseline_count; ++i) {
        if (i > 0) {
            host_.prepare(Processes::fresh, {});
            for (Store* const store : servers_.stores()) store->spread_keys();
        }
        const TrialPlan plan = {.is_slow = i == 1};
        record = run_baseline(plan);
        if (host_.must_repeat()) return record;
        add({{Purpose::baseline, 0, i, plan}, record});
        learn_goal(record);
        if (plan.is_slow) spare_baselines_.emplace(Processes::fresh, record);
        for (const std::string& path : data_.changed_files()) seen().changed_files.insert(path);
    }
    if (const std::string why = why_nothing_is_compared(*reference(), seen(), setup_); !why.empty())
        throw NotTestable(why, telling_log(record));
    describe_baseline(record);
    try_kept_processes();
    return record;
}

/// A service may remember in its own memory what restoring the data has taken back. If only the
/// first of two trials differs, that was chance.
void EndingEvaluator::try_kept_processes() {
    const auto is_usual = [&](const Record& record) {
        return ending_in(assessed({}, record)) == shared_->verdicts.baseline_ending();
    };
    const TrialPlan probe = {.is_probe = true};
    seen().needs_fresh_processes = true;
    facts_.needs_rest = false;
    if (!restore_for_probe()) return;
    const Record first = host_.run_trial(probe, 1);
    if (!is_usual(first)) {
        if (assessed(probe, first).application.value().other_values.empty()) return;
        if (!restore_for_probe() || !is_usual(host_.run_trial(probe, 1))) return;
        if (!shared_->verdicts.references().widens(add({{Purpose::sample}, first}))) return;
    }
    seen().needs_fresh_processes = false;
    const bool has_ended_early = first.waited < timing::application_start;
    learn_goal(first);
    if (haste_for(probe) == Haste::none) return;
    // A probe ends with its work, so the next trial's request comes right after it.
    if (!has_ended_early) run({.plan = probe});
    const Record next = run({}).record;
    facts_.needs_rest = !is_usual(next) || next.steps.size() < first.steps.size();
    if (facts_.needs_rest) return host_.discard_processes();
    spare_baselines_.emplace(Processes::kept, next);
    if (is_usual(first)) spare_baselines_.emplace(Processes::kept, first);
}

std::optional<Record> EndingEvaluator::take_baseline(Processes which) {
    if (!spare_baselines_.contains(which)) return {};
    return std::move(spare_baselines_.extract(spare_baselines_.lower_bound(which)).mapped());
}

/// A service may rely on a file that its first request has made, such as a folder for uploads.
Record EndingEvaluator::learn_by_key() {
    Record record = run_baseline();
    if (host_.must_repeat() || !data_.has_left_files(pool_.processes())) return record;
    const bool had_effect = record.effects.contains(1);
    if (restore_data()) {
        record = host_.run_trial({}, 1);
        if (record.application.value().request_failure.empty() && record.ended.empty() &&
            record.effects.contains(1) == had_effect)
            return record;
    }
    seen().needs_fresh_processes = true;
    host_.prepare(Processes::fresh, {});
    return run_baseline();
}

void EndingEvaluator::before_trial(const TrialPlan& plan) {
    if (!plan.has(Fault::requests_overlap)) return;
    Calls calls = calls_of(plan, setup_.requests.size());
    calls.push_back(rival_of(plan.fault.value()));
    run_serial_baselines(calls);
}

/// The keys in the baselines of one reference must come from one job's sequences. So they are added
/// together, and only if no other job has been faster.
void EndingEvaluator::run_serial_baselines(const Calls& calls) {
    const auto is_known = [&] {
        const References& known = shared_->verdicts.references();
        return known.order(calls) || !known.baselines_of(calls).empty();
    };
    if (const std::scoped_lock lock(shared_->mutex); is_known()) return;
    std::vector<Observation> trials;
    for (std::uint32_t i = 0; i < (setup_.compares_data() ? baseline_count : 1); ++i) {
        trials.push_back(
            run({Purpose::baseline, 0, i, {.is_slow = i == 1, .serial_order = calls}}));
        if (host_.must_repeat()) return;
        if (trials.back().is_undecided()) break;
    }
    const std::scoped_lock lock(shared_->mutex);
    if (is_known()) return;
    for (Observation& trial : trials)
        shared_->order_shapes.merge(
            shapes_written(shared_->evidence.add(std::move(trial)).writes()));
}

/// A nightly job may also change the data of a request that had no fault.
void EndingEvaluator::run_late_baselines() {
    // Otherwise the job's statements would no longer be steps when a request sends them.
    RequestHistory requests = context_.seen.requests;
    host_.prepare(Processes::fresh, {});
    is_watching_background_ = true;
    const TrialPlan idle = {.idle_for = timing::application_start, .awaits_later_timers = true};
    std::vector<Observation> trials = {{{Purpose::late_idle}, host_.run_trial(idle, 0)}};
    is_watching_background_ = false;
    context_.seen.requests = std::move(requests);
    for (std::uint32_t i = 0; i < baseline_count; ++i) {
        const TrialPlan plan = {
            .processes = Processes::fresh, .awaits_later_timers = true, .is_slow = i == 1};
        trials.push_back(run({Purpose::late_baseline, 0, i, plan},
                             i == 0 ? timing::application_idle_watch : Milliseconds()));
        if (host_.must_repeat()) return;
        if (trials.back().is_undecided()) break;
    }
    const std::scoped_lock lock(shared_->mutex);
    if (!shared_->evidence.with(Purpose::late_baseline).empty()) return;
    for (Observation& trial : trials) shared_->evidence.add(std::move(trial));
}

}  // namespace redeliver::tester
