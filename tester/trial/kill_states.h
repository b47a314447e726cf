#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "tester/trial/state/trial_context.h"

namespace redeliver::tester {

/// Numbers what a worker would leave behind if it were killed now. The number changes with every
/// committed write, fetch, call, reply, file and sleep of that worker, and whenever another worker
/// could have noticed that it is still alive. It is 0 if redeliver cannot see all of those.
///
/// Two kills with the same number are equivalent. The later one runs and covers the earlier one,
/// unless it shows a new violation. No kill is covered while the worker has a file open for
/// writing, or with --effects-output, --faults 2 or --random.
///
/// A new way in which a worker can affect anything must change the number. Aim a wrong program at
/// it in tests/workers/test_shared_work.py.
class KillStates {
public:
    KillStates(const TrialContext& context, const TrialPlan& plan);

    /// The request on this connection has not been executed, or can be taken back.
    std::uint32_t before(ConnectionId id, const Worker& worker);
    /// Call it for every request that has been executed. The result counts only for a step.
    std::uint32_t after(ConnectionId id, const Worker& worker, bool is_step, bool leaves_trace);

private:
    struct Stretch {
        /// 0 if the next look must take a new one.
        std::uint32_t number = 0;
        Moment began = {};
        /// The sum of all counters of changes that no request shows.
        std::uint64_t unseen_changes = 0;
        /// The servers in which it may hold a lock.
        std::set<const model::Server*> servers = {};
        /// The count of file changes at which `has_open_file` was found.
        std::optional<std::uint64_t> files_checked_at = {};
        bool has_open_file = false;
    };

    const TrialContext& context_;
    bool is_needed_;
    std::map<ClientId, Stretch> stretches_;
    std::uint32_t last_number_ = 0;
};

}  // namespace redeliver::tester
