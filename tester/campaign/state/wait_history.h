#pragma once

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "sim/ensure.h"
#include "tester/durations.h"
#include "tester/evidence/plan.h"

namespace redeliver::tester {

/// What the trials of all jobs have shown about their horizons. Any thread may call any member.
class WaitHistory {
public:
    /// The shortest time that a trial has spent in this state before something happened: zero for a
    /// new state, and `timing::far_future` if nothing has ever followed. See `TrialProgress`.
    Milliseconds shortest_time_in(const std::string& state) const {
        const std::scoped_lock lock(mutex_);
        return shortest_times_.contains(state) ? shortest_times_.at(state) : Milliseconds();
    }
    void note_time_in(const std::string& state, Milliseconds time) {
        sim::ensure(!state.empty(), "a trial with pending work teaches nothing about waits");
        const std::scoped_lock lock(mutex_);
        Milliseconds& shortest = shortest_times_.emplace(state, time).first->second;
        shortest = std::min(shortest, time);
    }

    /// Whether a service that saw this error has had many rounds of its loop, or will get them.
    bool has_had_rounds_after(const PlannedFault& fault) const {
        const std::scoped_lock lock(mutex_);
        return errors_with_rounds_.contains(error_of(fault));
    }
    void note_rounds_after(const PlannedFault& fault) {
        const std::scoped_lock lock(mutex_);
        errors_with_rounds_.insert(error_of(fault));
    }

    /// Whether thousands of polls have not repaired what such a fault did in this service.
    bool has_polled_in_vain_after(const PlannedFault& fault) const {
        const std::scoped_lock lock(mutex_);
        return polled_in_vain_.contains({fault.at.service, ends_process(fault)});
    }
    void note_polls_in_vain_after(const PlannedFault& fault) {
        const std::scoped_lock lock(mutex_);
        polled_in_vain_.emplace(fault.at.service, ends_process(fault));
    }

    /// Whether the fault ends the service's process, or an earlier fault in the same service has.
    bool may_end(const PlannedFault& fault, const std::string& service) const {
        const std::scoped_lock lock(mutex_);
        return exits_.contains({fault.at.service, service}) ||
               (ends_process(fault) && (fault.at.service == service || !is_request(fault.at)));
    }
    void note_exit(const PlannedFault& fault, const std::string& service) {
        const std::scoped_lock lock(mutex_);
        exits_.emplace(fault.at.service, service);
    }

    /// False once two shared waits have not been quiet. One alone may have met a nightly job.
    bool is_sharing_worthwhile() const { return wasted_waits_ < 2; }
    void note_wasted_wait() { ++wasted_waits_; }

private:
    /// A service cannot tell most errors at one step apart. Only two come after the step's effect.
    static std::pair<std::string, bool> error_of(const PlannedFault& fault) {
        return {fault.at.name(),
                fault.injected() == Fault::answer_lost || fault.fault == Fault::paused};
    }

    mutable std::mutex mutex_;
    std::map<std::string, Milliseconds> shortest_times_;
    std::set<std::pair<std::string, bool>> errors_with_rounds_;
    std::set<std::pair<std::string, bool>> polled_in_vain_;
    /// A fault in the first service has made the second one exit.
    std::set<std::pair<std::string, std::string>> exits_;
    std::atomic<int> wasted_waits_ = 0;
};

}  // namespace redeliver::tester
