#include "tester/campaign/trials/kept_processes.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"
#include "tester/evidence/excuses/rules.h"

namespace redeliver::tester {

void KeptProcesses::before_start() {
    sim::ensure(job_.pool.processes().empty(), "no process runs while the data is reset");
    job_.data.reset();
    are_new_ = true;
    have_had_fault_ = false;
    health_ = {};
    job_.has_overdue_job = false;
    if (const auto time = std::exchange(next_start_time_, {}))
        job_.context.shared_time.set_time_of_day(*time);
}

void KeptProcesses::after_start() {
    job_.data.begin();
    starts_in_saved_data_ = job_.pool.starts();
}

bool KeptProcesses::restore_data() {
    if (own_files_.exist && job_.pool.starts() != starts_in_saved_data_) return false;
    return job_.data.restore(job_.context.seen.servers, job_.pool.processes());
}

bool KeptProcesses::restore_for_probe() {
    if (restore_data()) return true;
    if (!job_.data.undo_failure().empty())
        job_.evidence->add_own_failure(
            "redeliver could not undo the writes of a trial, and so cannot tell whether services "
            "still take work after a fault: " +
            job_.data.undo_failure());
    return false;
}

void KeptProcesses::restore_or_restart() {
    const bool is_any_down = std::ranges::any_of(
        job_.pool.workers(), [](const Worker& each) { return !each.child && !each.is_spare; });
    if (is_any_down || (!are_new_ && !restore_data()))
        job_.host.prepare({Processes::fresh, start_reason::not_kept,
                           job_.pool.logs_stacks() ? job_.idle_watch_length() : Milliseconds()});
}

void KeptProcesses::start_at_schedule_watch() {
    if (const Observation* const watch = job_.evidence->find(Purpose::schedule);
        watch && job_.pool.has_clock())
        next_start_time_ = watch->writes().began - timing::application_start;
}

Observation KeptProcesses::run(const TrialRequest& request, Milliseconds ahead) {
    const Moment began = real_now();
    if (request.plan.only_watches_schedule()) start_at_schedule_watch();
    job_.host.prepare(
        {request.plan.processes,
         request.plan.awaits_later_timers ? start_reason::later_timers : start_reason::control,
         ahead});
    Observation trial = {request, job_.host.run_trial(request.plan, 1)};
    trial.elapsed = std::chrono::ceil<Milliseconds>(real_now() - began);
    return trial;
}

void KeptProcesses::note_health(const Observation& trial) {
    const Record record = job_.evidence->assessed(trial.plan, trial.record);
    if (record.ending == Record::Ending::undecided) return job_.host.discard_processes();
    job_.has_overdue_job |= is_excused_by(record.application.value(), Rule::next_run);
    const bool is_right = has_right_data(record) && record.ended.empty() && record.left.empty();
    health_.has_seen_damage |= !is_right;
    if (trial.plan.is_probe) {
        health_.needs_check = !is_right || !is_served(record, job_.evidence->facts().steps);
        return;
    }
    // A service that the fault has not touched may have been damaged by an error from another. And
    // no verdict asks for a probe after the others.
    health_.needs_check |= trial.plan.only_watches_schedule() || !is_right ||
                           trial.purpose == Purpose::repeat || trial.purpose == Purpose::longer;
    for (const DeafWorker& worker : record.lack_child) health_.damaged.insert(worker.service);
    const std::optional<std::string>& replicated = trial.result().replicated;
    const bool is_stuck = !record.left.empty() ||
                          !std::ranges::all_of(trial.result().leftovers, &Leftover::is_in_log);
    for (const Worker& worker : job_.pool.workers()) {
        if (!worker.child) continue;
        health_.needs_rebalance |= worker.style.has_groups && (worker.service == replicated ||
                                                               trial.plan.only_watches_schedule());
        // The worker may hold a message that it will never settle, even if it serves a probe.
        const bool holds_work = is_stuck && worker.is_disturbed && worker.has_read &&
                                worker.last_turn > 0 && trial.plan.fault &&
                                trial.plan.fault->at.service == worker.service;
        // The worker has set a timer for the failed work, which would fire in a later trial.
        const bool will_retry = !is_right && record.later_timers.contains(worker.service) &&
                                !roles_.with_long_timers.contains(worker.service);
        if (holds_work || will_retry) health_.damaged.insert(worker.service);
    }
}

bool KeptProcesses::recover() {
    if (job_.evidence->facts().needs_fresh_processes) return false;
    const bool was_suspect = health_.has_seen_damage;
    const bool is_ready = restart_until_healthy();
    // After wrong data, the files need not be what is missing.
    own_files_.are_needed |=
        std::exchange(health_.has_lost_files, false) && !is_ready && !was_suspect;
    sim::ensure(!is_ready || (health_.damaged.empty() && !health_.needs_check),
                "no trial gets a damaged or unchecked service");
    return is_ready;
}

/// Most files that a process makes at its start are never read again, as the check then shows.
bool KeptProcesses::restore_before_check() {
    if (own_files_.exist && !own_files_.are_needed &&
        std::exchange(starts_in_saved_data_, job_.pool.starts()) != job_.pool.starts())
        health_.needs_check = health_.has_lost_files = true;
    return restore_data();
}

bool KeptProcesses::restart_until_healthy() {
    // In real time, a probe takes longer than a start.
    if (!job_.pool.has_clock() && health_.needs_check) return false;
    // Each round finds at most one more service that does not work.
    for (std::size_t i = 0; i < job_.context.topology.services.size() + 1; ++i) {
        if (!restart_damaged()) return false;
        if (!health_.needs_check) return true;
        if (!check_health()) return false;
    }
    return false;
}

bool KeptProcesses::restart_damaged() {
    std::vector<Worker>& workers = job_.pool.workers();
    if (!health_.damaged.empty()) shared_wait_.pass();
    for (Worker& worker : workers)
        if (health_.damaged.contains(worker.service)) job_.pool.stop(worker);
    health_.damaged.clear();
    if (job_.pool.processes().empty() || !restore_before_check()) return false;
    const bool restarts = std::ranges::any_of(
        workers, [](const Worker& each) { return !each.child && !each.is_spare; });
    if (!std::exchange(health_.needs_rebalance, false) && !restarts) return pass_overdue_job();
    job_.host.start_missing(start_reason::damaged);
    // The session of a member that has gone outlasts one round.
    const bool has_groups =
        std::ranges::any_of(workers, [](const Worker& each) { return each.style.has_groups; });
    for (int round = 0; round < (has_groups ? 2 : 1); ++round) {
        const Record start = job_.host.run_trial({}, 0);
        if (start.ending == Record::Ending::undecided || !start.ended.empty()) return false;
    }
    health_.needs_check = true;
    return restore_before_check() && pass_overdue_job();
}

/// Otherwise that job would run among the steps of every later trial, and could get its fault. The
/// check then shows whether the job has changed what a request does.
bool KeptProcesses::pass_overdue_job() {
    if (!std::exchange(job_.has_overdue_job, false)) return true;
    const Record settled = job_.host.run_trial({}, 0);
    if (settled.ending == Record::Ending::undecided || !settled.ended.empty()) return false;
    after_start();
    health_.needs_check = true;
    return true;
}

bool KeptProcesses::check_health() {
    // Its retries say nothing about how long work usually takes.
    const Calibration calibration = job_.context.calibration;
    const Record probe = job_.host.run_trial({.is_probe = true}, 1);
    job_.context.calibration = calibration;
    const Record record = job_.evidence->assessed({}, probe);
    if (record.ending == Record::Ending::undecided || !record.ended.empty()) return false;
    const std::vector<Step>& steps = job_.evidence->facts().steps;
    if (is_served(record, steps)) {
        health_.needs_check = false;
        return job_.evidence->ends_like_baseline(probe) && record.left.empty() &&
               record.effects.at(1) == 1;
    }
    const auto missing = std::ranges::find_if(
        steps, [&](const Step& step) { return !record.traits.contains(step); });
    if (missing == steps.end() || health_.has_lost_files) return false;
    // If it fails again after its own restart, the damage is elsewhere.
    if (std::ranges::find(job_.pool.workers(), missing->service, &Worker::service)->start_reason ==
        start_reason::damaged)
        return false;
    health_.damaged.insert(missing->service);
    return true;
}

}  // namespace redeliver::tester
