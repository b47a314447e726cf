#pragma once

#include "tester/trial/state/trial_context.h"

namespace redeliver::tester {

/// Which services serve requests or jobs, and which may run a schedule. A second replica is normal
/// for the first kind. It would double a scheduler's work, so only the user can ask for that.
class ServiceRoles {
public:
    /// Call it after a trial without a request, while its processes run.
    void learn_serving(const Record& idle, WorkerPool& pool);
    /// The services that have reacted to the baseline's request and may get a second replica.
    std::set<std::string> scalable_in(const Record& baseline, const Setup& setup) const;
    std::set<std::string> may_run_twice(const TrialContext& context) const;

    /// The services that sleep on a long timer while they are idle.
    std::set<std::string> with_long_timers;
    /// The `scalable_in` the last baseline.
    std::set<std::string> scalable;

private:
    /// The services that have a port or wait for jobs.
    std::set<std::string> serving_;
    /// The services that take the jobs of a known library.
    std::set<std::string> job_runners_;
};

}  // namespace redeliver::tester
