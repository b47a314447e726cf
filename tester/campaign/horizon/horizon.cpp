#include "tester/campaign/horizon/horizon.h"

#include <algorithm>

#include "sim/ensure.h"
#include "tester/verdict/endings/comparison.h"
#include "tester/verdict/schedules/scheduled_runs.h"

namespace redeliver::tester {

TimerCounts count_timers(WorkerPool& pool) {
    TimerCounts counts;
    for (const Worker& worker : pool.workers()) {
        if (!worker.clock || worker.is_request) continue;
        auto& [some, longer] = counts[worker.service];
        some = std::max(some, worker.clock->deadlines_longer_than(timing::retry_timer).size());
        longer = std::max(longer, worker.clock->deadlines_longer_than(timing::long_timer).size());
    }
    return counts;
}

void Horizon::run_in(Mode mode, const std::function<void()>& work) try {
    std::swap(mode_, mode);
    work();
    mode_ = std::move(mode);
} catch (...) {
    mode_ = std::move(mode);
    throw;
}

Record Horizon::watch(const TrialPlan& plan, std::optional<Moment> deadline) {
    sim::ensure(!plan.fault, "a watch has no fault");
    Record record;
    has_met_deadline_ = false;
    run_in({.is_watching = true, .deadline = deadline},
           [&] { record = job_.host.run_trial(plan, 0); });
    return record;
}

void Horizon::repeat_baselines(const Record& first, const Record& second,
                               const std::function<void()>& work) {
    if (!job_.setup.compares_data()) return work();
    const Reference known = job_.evidence->reference_of(first, second);
    const std::multiset<std::string> steps = executed_steps(second);
    const bool is_scheduled = job_.setup.is_scheduled;
    // Steps differ if a new process fills a cache, and data differs if it has random values.
    const auto has_caught_up = [&](const Record& so_far) {
        if (!is_scheduled && std::ranges::includes(executed_steps(so_far), steps)) return true;
        TrialWrites writes = job_.recorder.so_far(so_far);
        if (is_scheduled) number_runs(writes);
        const Comparison result = compare(known, writes, {});
        return result.differences.empty() && result.unfinished_jobs.empty();
    };
    run_in({.has_caught_up = has_caught_up}, work);
}

bool Horizon::may_shorten(const TrialPlan& plan) const {
    const bool sees_all_writes =
        job_.setup.compares_data() && job_.setup.compared_files.empty() &&
        std::ranges::all_of(job_.context.servers.stores(), &Store::has_write_log);
    if (job_.context.is_exhaustive || !sees_all_writes || plan.confirms || plan.keeps_horizon ||
        plan.awaits_later_timers || !plan.then.empty() || !job_.pool.has_clock() ||
        !job_.pool.other_servers().empty())
        return false;
    if (!plan.fault) return plan.is_probe || mode_.has_caught_up;
    return job_.context.may_share_wait && job_.evidence->waits().is_sharing_worthwhile();
}

/// The processes that have seen the trial's error, unless another trial has covered that error.
ProcessSet Horizon::in_need_of_rounds(const TrialPlan& plan) const {
    ProcessSet processes;
    if (!plan.fault || job_.evidence->waits().has_had_rounds_after(*plan.fault)) return processes;
    for (const Worker& worker : job_.pool.workers())
        if (worker.has_seen_error() && !worker.is_request)
            processes.emplace(worker.client, worker.service);
    return processes;
}

/// Nothing if the policy depends on the trial's progress.
std::optional<JumpPolicy> Horizon::policy_of_mode(const TrialPlan& plan, const Record& so_far) {
    has_met_deadline_ = mode_.deadline && real_now() > *mode_.deadline;
    // A request that fails without any fault ends the run.
    const std::string& failure = so_far.application.value().request_failure;
    const bool is_refused =
        !job_.context.calibration.has_baseline && !failure.empty() && failure != never_ends;
    if (has_met_deadline_ || is_refused) return JumpPolicy::end_trial;
    const bool is_preparing = plan.staging.settles_for.count() > 0;
    if (is_preparing && !job_.context.is_exhaustive && !has_pending_work(job_))
        return plan.staging.settles_for > timing::application_start ? JumpPolicy::fewer_jumps
                                                                    : JumpPolicy::long_jumps;
    if (mode_.is_watching || plan.only_waits) return JumpPolicy::by_plan;
    return {};
}

JumpPolicy Horizon::choose_policy(const TrialPlan& plan,
                                  const TrialProgress::Status& status) const {
    using enum JumpPolicy;
    constexpr int enough_jumps = 24;
    if (status.needs_many_polls) return short_jumps;
    if (status.has_repeated_write) return fewer_jumps;
    if (plan.confirms) {
        // Thousands of polls are for a job library that redeliver does not know.
        const References::Pointer known = job_.evidence->reference();
        const bool knows_recovery =
            (known && !known->roles().libraries.empty()) ||
            (plan.fault && job_.evidence->waits().has_polled_in_vain_after(*plan.fault));
        const bool may_save_polls = knows_recovery && !plan.is_probe && !job_.context.is_exhaustive;
        return status.is_finished || may_save_polls ? normal_jumps : by_plan;
    }
    if (!may_shorten(plan) || (!plan.fault && !status.is_finished)) return by_plan;
    if (const Milliseconds shortest = job_.evidence->waits().shortest_time_in(status.state);
        plan.fault && shortest < timing::far_future) {
        if (status.is_finished) return fewer_jumps;
        // The job of a process that has died waits for as long as it did in an earlier trial.
        const bool is_early = 4 * (status.time_in_state + timing::before_long_jumps) < shortest;
        return ends_process(*plan.fault) && is_early ? long_jumps : by_plan;
    }
    if (status.jumps < profile_.jumps_of_pause) return long_jumps;
    if (plan.is_probe) return end_trial;
    const bool are_jumps_short =
        status.jumps >= enough_jumps && status.time_in_state < job_.horizon_length() / 4;
    // A second replica ends with its trial. And an event loop hides the timer of a retry.
    const bool may_end = are_jumps_short && status.is_finished && !plan.replicated &&
                         in_need_of_rounds(plan).empty() &&
                         !profile_.has_new_timer(count_timers(job_.pool));
    return may_end ? end_trial : long_jumps;
}

Record Horizon::run(const TrialPlan& plan, const Evaluator::Loop& loop) {
    const ProcessSet before = live_services(job_.pool);
    TrialProgress progress = progress_of(plan);
    JumpPolicy policy = JumpPolicy::by_plan;
    const auto choose = [&](const Record& so_far) {
        if (const std::optional<JumpPolicy> fixed = policy_of_mode(plan, so_far)) return *fixed;
        if (progress.update(so_far, may_shorten(plan))) shared_wait_.note_late_work();
        policy = choose_policy(plan, progress.status());
        progress.count_jump();
        return policy;
    };
    Record record = loop(plan, job_.setup.compares_data() ? &job_.recorder : nullptr, choose);
    if (!plan.fault) return record;
    const ProcessSet after = live_services(job_.pool);
    for (const auto& [client, service] : before)
        if (!after.contains(client) && !ends_process(*plan.fault))
            job_.evidence->waits().note_exit(*plan.fault, service);
    if (record.ending == Record::Ending::undecided) return record;
    if (plan.confirms && record.was_struck && policy == JumpPolicy::by_plan)
        job_.evidence->waits().note_polls_in_vain_after(*plan.fault);
    if (!progress.status().state.empty()) note_omission(plan, before, progress.status(), policy);
    return record;
}

void Horizon::note_omission(const TrialPlan& plan, const ProcessSet& before,
                            const TrialProgress::Status& status, JumpPolicy last_policy) {
    WaitHistory& waits = job_.evidence->waits();
    const ProcessSet disturbed = in_need_of_rounds(plan);
    SharedWait::Omission omission = {.has_ended_early = last_policy == JumpPolicy::end_trial};
    if (last_policy < JumpPolicy::long_jumps) waits.note_time_in(status.state, timing::far_future);
    const bool has_had_rounds =
        status.jumps >= timing::rounds_before_retry && !omission.has_ended_early;
    // A process that has started in this trial has not seen the fault.
    if (last_policy > JumpPolicy::by_plan && !has_had_rounds)
        std::ranges::set_intersection(
            before, omission.has_ended_early ? live_services(job_.pool) : disturbed,
            std::inserter(omission.processes, omission.processes.end()));
    shared_wait_.set_omission(std::move(omission));
    if (!disturbed.empty() && status.is_finished) waits.note_rounds_after(plan.fault.value());
}

}  // namespace redeliver::tester
