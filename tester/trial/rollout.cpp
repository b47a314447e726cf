#include "tester/trial/rollout.h"

#include <algorithm>
#include <cstdint>
#include <limits>

namespace redeliver::tester {

void Rollout::begin() {
    messages_ = publisher_.take_postponed();
    restart_all();
}

void Rollout::restart_all() {
    for (const Worker& worker : trial_.pool.workers())
        if (worker.child) old_workers_.push_back(worker.index);
}

bool Rollout::proceed() {
    if (old_workers_.empty()) return false;
    std::vector<Worker>& workers = trial_.pool.workers();
    // The read that has waited longest gets the next message, so its worker is the one to stop.
    const auto next = std::ranges::min_element(old_workers_, {}, [&](std::size_t index) {
        std::uint64_t first = std::numeric_limits<std::uint64_t>::max();
        for (const ConnectionId id : workers[index].waiting)
            if (const Gate::Connection* const connection = trial_.gate.find(id))
                first = std::min(first, connection->number);
        return first;
    });
    // Among requests that are there together, the worker with the oldest turn goes first.
    for (Worker& other : workers)
        if (other.index != *next) other.last_turn = ++trial_.turn_count;
    if (Worker& worker = workers[*next]; worker.child) {
        timeline_.log(Event::Kind::other_fault, worker.name, 0, "gets SIGTERM");
        supervisor_.terminate(worker);
    }

    const std::size_t count = (messages_.size() + old_workers_.size() - 1) / old_workers_.size();
    const auto rest = messages_.begin() + static_cast<std::ptrdiff_t>(count);
    if (count > 0) publisher_.publish({messages_.begin(), rest});
    messages_.erase(messages_.begin(), rest);
    old_workers_.erase(next);
    trial_.poll_timeout = {};
    return true;
}

}  // namespace redeliver::tester
