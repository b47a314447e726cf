#include "tester/campaign/horizon/shared_wait.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"
#include "tester/campaign/horizon/trial_progress.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/verdict/endings/comparison.h"

namespace redeliver::tester {

ProcessSet live_services(WorkerPool& pool) {
    ProcessSet live;
    for (const Worker& worker : pool.workers())
        if (worker.child && !worker.is_request) live.emplace(worker.client, worker.service);
    return live;
}

const Observation& SharedWait::store(Observation trial) {
    trial.has_disturbed_process = std::ranges::any_of(job_.pool.workers(), &Worker::has_seen_error);
    const Omission omission = std::exchange(omission_, {});
    trial.needs_shared_wait = !omission.processes.empty();
    trial.is_cut_short = omission.has_ended_early;
    for (const Store* const store : job_.context.servers.stores())
        job_.evidence->add_untested(store->untested());
    const Observation& added = job_.evidence->add(std::move(trial));
    if (added.needs_shared_wait) {
        pending_.processes.insert(omission.processes.begin(), omission.processes.end());
        for (const std::string& key : added.record.keys) job_.context.numbers.watch(key);
    }
    if (!pending_.processes.empty()) pending_.trials.push_back(added.id);
    return added;
}

bool SharedWait::must_come_before(const TrialPlan& plan) const {
    for (const PlannedFault& fault : faults_of(plan))
        for (const auto& [client, service] : pending_.processes)
            if (job_.evidence->waits().may_end(fault, service)) return true;
    return false;
}

bool SharedWait::is_quiet(const Record& wait) {
    if (wait.ending == Record::Ending::undecided) return false;
    const References::Pointer known = job_.evidence->reference();
    sim::ensure(known != nullptr, "only a trial whose data is compared shares its horizon");
    const Comparison result = compare(*known, *wait.application.value().writes, {});
    const bool has_scheduled_job = is_excused_by(result, Rule::next_run);
    job_.has_overdue_job |= has_scheduled_job;
    return result.changes.empty() && (has_scheduled_job || !has_work_since(wait, 0));
}

void SharedWait::pass() {
    const Pending pending = std::exchange(pending_, {});
    sim::ensure(pending.trials.empty() == pending.processes.empty(),
                "a wait is pending for trials and for their processes together");
    const auto are_alive = [&] {
        return std::ranges::includes(live_services(job_.pool), pending.processes);
    };
    if (pending.trials.empty() || !are_alive() || !job_.pool.has_clock() ||
        job_.host.must_repeat()) {
        job_.context.numbers.end_watch();
        return;
    }
    Observation wait = {{.purpose = Purpose::shared_wait, .plan = {.only_waits = true}}};
    if (!pending.has_late_work) {
        // The data of the last trial has had its own wait, and would only add to this one.
        if (!job_.data.restore(job_.context.seen.servers, job_.pool.processes()))
            job_.host.discard_processes();
        wait.record = job_.host.run_trial(wait.plan, 1);
    }
    const bool has_old_key = job_.context.numbers.end_watch();
    if (pending.has_late_work || has_old_key || !are_alive() || !is_quiet(wait.record)) {
        job_.host.discard_processes();
        return job_.evidence->waits().note_wasted_wait();
    }
    wait.earlier = pending.trials;
    store(std::move(wait));
}

}  // namespace redeliver::tester
