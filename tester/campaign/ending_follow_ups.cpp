// Runs the trials that the verdict on a planned trial asks for.

#include <algorithm>

#include "tester/campaign/ending_evaluator.h"
#include "tester/history/overlap.h"

namespace redeliver::tester {
namespace {

bool has_seen_an_error(const Worker& worker) { return worker.child && worker.is_disturbed; }

/// A replica that still reads would hide one that does not. Returns whether there was any.
bool stop_stand_ins(WorkerPool& pool) {
    const auto is_silent = [](const Worker& worker) {
        return has_seen_an_error(worker) && worker.has_read && !worker.is_listening();
    };
    bool has_stopped = false;
    for (const Worker& silent : pool.workers())
        for (Worker& other : pool.workers())
            if (is_silent(silent) && other.child && other.service == silent.service &&
                !is_silent(other)) {
                pool.stop(other);
                has_stopped = true;
            }
    return has_stopped;
}

/// How far ahead the clock of fresh processes must be for their request to come at that time.
Milliseconds lead_for(std::optional<TimeOfDay> time) {
    if (!time) return {};
    const auto ahead = std::chrono::ceil<Milliseconds>(*time - std::chrono::system_clock::now());
    return std::max(ahead - timing::application_start, Milliseconds());
}

}  // namespace

Record EndingEvaluator::conclude(const TrialPlan& plan, Record record) {
    const Observation& trial = add({{.plan = plan}, std::move(record)});
    bool are_sound = leaves_sound_processes(trial);
    while (!host_.must_repeat()) {
        std::unique_lock lock(shared_->mutex);
        Verdict verdict = shared_->verdicts.of(trial.id);
        lock.unlock();
        const auto* const request = std::get_if<TrialRequest>(&verdict);
        // A probe may yet show that the processes work.
        if (!are_sound && (!request || request->purpose != Purpose::probe || request->index > 0))
            host_.discard_processes();
        if (!request) return std::get<Record>(std::move(verdict));
        are_sound = run_requested(*request);
    }
    return {};
}

bool EndingEvaluator::run_requested(const TrialRequest& request) {
    if (request.purpose == Purpose::late_baseline) {
        run_late_baselines();
        return false;
    }
    if (request.purpose == Purpose::baseline) {
        // A reference must not come from processes that a fault may have harmed.
        host_.discard_processes();
        run_serial_baselines(request.plan.serial_order);
        return true;
    }
    Observation result = request.purpose == Purpose::probe ? run_probe(request)
                                                           : run(request, lead_for(request.time));
    if (host_.must_repeat()) return false;
    const Observation& trial = add(std::move(result));
    if (request.purpose == Purpose::two_replicas) {
        const PlannedFault& fault = request.plan.fault.value();
        const std::scoped_lock lock(shared_->mutex);
        if (reach_of_rival(shared_->evidence.at(request.parent).record, fault.at) == Reach::none &&
            reach_of_rival(trial.record, fault.at) != Reach::none)
            shared_->one_at_a_time.emplace(fault.at.service, fault.rival);
    }
    return leaves_sound_processes(trial);
}

/// A service that the fault has not touched may have been damaged by an error from another.
bool EndingEvaluator::leaves_sound_processes(const Observation& trial) const {
    // These have a fault, and get no probe.
    if (trial.purpose == Purpose::repeat || trial.purpose == Purpose::longer) return false;
    const Record record = assessed(trial.plan, trial.record);
    // Not even a probe that is served takes a stuck message away.
    if (!record.left.empty()) host_.discard_processes();
    if (record.ending == Record::Ending::undecided || !record.ended.empty()) return false;
    if (trial.purpose == Purpose::probe && !is_served(record, seen().steps)) return false;
    return has_right_data(record);
}

const Observation& EndingEvaluator::add(Observation trial) {
    trial.has_disturbed_process = std::ranges::any_of(pool_.workers(), has_seen_an_error);
    const std::scoped_lock lock(shared_->mutex);
    for (const Store* const store : servers_.stores()) shared_->untested.merge(store->untested());
    return shared_->evidence.add(std::move(trial));
}

Observation EndingEvaluator::run(const TrialRequest& request, Milliseconds ahead) {
    const Moment began = real_now();
    host_.prepare(request.plan.processes, ahead);
    Observation trial = {request, host_.run_trial(request.plan, 1)};
    trial.elapsed = std::chrono::ceil<Milliseconds>(real_now() - began);
    return trial;
}

Observation EndingEvaluator::run_probe(const TrialRequest& request) {
    Observation probe = {request};
    probe.has_stopped_replica = request.index == 0 && stop_stand_ins(pool_);
    if (probe.has_stopped_replica) host_.discard_processes();
    if (restore_for_probe())
        probe.record = host_.run_trial(request.plan, 1);
    else
        probe.record = {.ending = Record::Ending::undecided,
                        .why = "their data cannot be restored while they run",
                        .application = ApplicationResult()};
    for (const Worker& worker : pool_.workers())
        if (worker.child && request.plan.confirms)
            probe.alive.push_back({worker.name, worker.log, worker.service});
    return probe;
}

}  // namespace redeliver::tester
