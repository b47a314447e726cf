// The trials without faults, from which an EndingEvaluator learns what is right.

#include <algorithm>

#include <fmt/format.h>

#include "tester/campaign/ending_evaluator.h"
#include "tester/messages/request_history.h"
#include "tester/process/not_testable.h"
#include "tester/sandbox/restore_files.h"
#include "tester/writes/file_writes.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t baseline_count = 3;

}  // namespace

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
std::vector<TrialWrites> EndingEvaluator::watch_background() {
    host_.take_refused();
    const Record idle = host_.run_trial({.idle_for = timing::application_idle_watch}, 0);
    if (host_.must_repeat()) return {};
    refuse_broken_baseline(idle);
    refused_while_idle_ = host_.take_refused();
    for (const auto& [service, left] : idle.later_timers) facts_.scheduled.insert(service);
    std::vector<TrialWrites> background = {writes_};
    host_.stop();
    const FileState files = sandbox_ ? sandbox_->files().list() : FileState();
    host_.start_missing();
    refuse_broken_baseline(host_.run_trial({}, 0));
    facts_.has_files_per_process =
        sandbox_ && have_left_files(sandbox_->files(), files, pool_.processes());
    background.push_back(writes_);
    return background;
}

Record EndingEvaluator::run_baseline(const TrialPlan& plan) {
    host_.take_refused();
    Record record = host_.run_trial(plan, 1);
    if (host_.must_repeat()) return record;
    refuse_broken_baseline(record);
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
    if (!record.steps.empty()) facts_.steps = record.steps;
    facts_.scalable = record.application.value().scalable;
    return record;
}

/// The first baseline runs hours after the others on the workers' clock, so that times differ.
/// The second is slow, so that durations do.
Record EndingEvaluator::learn(const TrialPlan& /*plan*/, std::uint32_t /*messages*/) {
    shared_ = std::make_shared<Shared>();
    spare_baselines_.clear();
    if (setup_.has_request() && !std::exchange(has_tried_request_, true)) try_request();
    if (host_.must_repeat()) return {};
    is_watching_background_ = true;
    Reference::Evidence evidence = {.idle = watch_background(), .ignored = setup_.ignored};
    is_watching_background_ = false;
    if (host_.must_repeat()) return {};
    begin_data();
    if (!setup_.compares_data()) return learn_by_key();
    Record record;
    std::map<std::string, std::set<std::string>> files_by_shape;
    while (evidence.baselines.size() < baseline_count) {
        if (!evidence.baselines.empty()) host_.prepare(Processes::fresh, {});
        record = run_baseline({.is_slow = evidence.baselines.size() == 1});
        if (host_.must_repeat()) return record;
        evidence.baselines.push_back(writes_);
        learn_goal(record);
        if (evidence.baselines.size() == 2) spare_baselines_.emplace(Processes::fresh, record);
        facts_.temporary_data.insert(recorder_.left_out().begin(), recorder_.left_out().end());
        for (const std::string& path : data_.changed_files()) {
            const auto names_it = [&](const std::string& pattern) {
                return matches_file(pattern, path);
            };
            if (std::ranges::none_of(setup_.compared_files, names_it) &&
                std::ranges::none_of(setup_.ignored, names_it))
                files_by_shape[masked(path)].insert(path);
        }
    }
    for (const Step& step : facts_.steps)
        if (step.command.starts_with("PUBLISH")) facts_.temporary_data.insert(step.command);
    for (const auto& [shape, paths] : files_by_shape)
        facts_.other_files.insert(paths.size() == 1 ? *paths.begin() : shape);
    const ReferencePointer known = shared_->reference =
        std::make_shared<const Reference>(std::move(evidence));
    if (known->required().empty() && setup_.checks.empty()) {
        std::set<std::string> left_out = known->background().places();
        left_out.merge(known->unstable());
        left_out.merge(facts_.temporary_data);
        throw NotTestable(
            fmt::format(
                "without any fault, the {} changes no data that redeliver compares{}: name "
                "the database with --postgres, --mysql, --mongodb or --sqlite{}",
                setup_.has_request() ? "request" : "message",
                left_out.empty() ? "" : fmt::format(" (left out: {})", listed(left_out)),
                facts_.other_files.empty()
                    ? ""
                    : ", or one of these files with --compare-file: " + listed(facts_.other_files)),
            telling_log(record));
    }
    compare_writes(writes_, record);
    describe_baseline(record);
    facts_.ending = record.application.value().ending();
    try_kept_processes();
    return record;
}

/// A service may remember in its own memory what restoring the data has taken back. If only the
/// first of two trials differs, that was chance.
void EndingEvaluator::try_kept_processes() {
    facts_.needs_fresh_processes = true;
    facts_.needs_rest = false;
    if (!restore_data()) return;
    const Record first = host_.run_trial({.is_probe = true}, 1);
    if (const ApplicationResult& result = first.application.value();
        result.ending() != facts_.ending) {
        const TrialWrites writes = writes_;
        if (result.other_values.empty() || !restore_data() ||
            host_.run_trial({.is_probe = true}, 1).application.value().ending() != facts_.ending ||
            !widen_reference(first, writes))
            return;
    }
    facts_.needs_fresh_processes = false;
    const bool has_ended_early = first.waited < timing::application_start;
    learn_goal(first);
    if (haste_for({.is_probe = true}) == Haste::none) return;
    // A probe ends with its work, so the next trial's request comes right after it.
    if (!has_ended_early) run_again({.is_probe = true});
    const Record next = run_again({});
    facts_.needs_rest = next.application.value().ending() != facts_.ending ||
                        next.steps.size() < first.steps.size();
    if (facts_.needs_rest) return host_.discard_processes();
    spare_baselines_.emplace(Processes::kept, next);
    if (first.application.value().ending() == facts_.ending)
        spare_baselines_.emplace(Processes::kept, first);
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
    facts_.needs_fresh_processes = true;
    host_.prepare(Processes::fresh, {});
    return run_baseline();
}

/// A nightly job may also change the data of a request that had no fault. Null if a trial fails.
EndingEvaluator::ReferencePointer EndingEvaluator::learn_late_reference() {
    if (ReferencePointer known = reference(true)) return known;
    Reference::Evidence evidence = {.idle = reference()->evidence().idle,
                                    .ignored = setup_.ignored};
    // Otherwise the job's statements would no longer be steps when a request sends them.
    RequestHistory requests = context_.seen.requests;
    host_.prepare(Processes::fresh, {});
    is_watching_background_ = true;
    host_.run_trial({.idle_for = timing::application_start, .awaits_later_timers = true}, 0);
    is_watching_background_ = false;
    context_.seen.requests = std::move(requests);
    evidence.idle.push_back(writes_);
    while (evidence.baselines.size() < baseline_count) {
        const Record record =
            run_again({.processes = Processes::fresh,
                       .awaits_later_timers = true,
                       .is_slow = evidence.baselines.size() == 1},
                      evidence.baselines.empty() ? timing::application_idle_watch : Milliseconds());
        if (record.ending != Record::Ending::settled ||
            !record.application.value().request_failure.empty())
            return {};
        evidence.baselines.push_back(writes_);
    }
    const std::scoped_lock lock(shared_->mutex);
    return shared_->late_reference = std::make_shared<const Reference>(std::move(evidence));
}

}  // namespace redeliver::tester
