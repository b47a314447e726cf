#include "tester/trial/job_backlog.h"

#include <algorithm>
#include "tester/world/writes/server_writes.h"

namespace redeliver::tester {

bool JobBacklog::holds(ConnectionId id) {
    if (is_released_ || caller_.backlog_phase() == Caller::BacklogPhase::before || !is_fetch(id))
        return false;
    if (!held_since_) held_since_ = trial_.time();
    is_released_ = is_over();
    return !is_released_;
}

bool JobBacklog::is_filling() const {
    return held_since_ && !is_released_ && caller_.backlog_phase() == Caller::BacklogPhase::sent &&
           !is_over();
}

/// The limit is for a request that waits for its own job.
bool JobBacklog::is_over() const {
    const std::chrono::microseconds held = trial_.time() - held_since_.value();
    if (held > timing::longest_backlog) return true;
    return caller_.backlog_phase() == Caller::BacklogPhase::sent &&
           std::min<Elapsed>(held, trial_.quiet()) > timing::backlog_quiet;
}

bool JobBacklog::is_fetch(ConnectionId id) const {
    Gate& gate = trial_.gate;
    const auto is_its_sender = [&](const Worker& worker) {
        return worker.child && worker.service == trial_.plan.fault.value().at.service &&
               std::ranges::count(gate.connections_of(worker.client), id) > 0;
    };
    if (gate.at(id).state != Gate::Connection::State::reading ||
        std::ranges::none_of(trial_.pool.workers(), is_its_sender))
        return false;
    const model::Request* const request = gate.request(id);
    if (request == nullptr || request->role != model::Request::Role::ordinary) return false;
    const std::string& fetch = trial_.plan.staging.fetch;
    if (request->name != fetch && inferred_name(*request) != fetch) return false;
    // The same process may serve the requests, and use the same table or script command for them.
    return !trial_.pool.called_services().contains(trial_.plan.fault.value().at.service) ||
           request->meaning == model::Request::Meaning::reads || takes_from_queue(*request) ||
           trial_.seen.requests.is_background(shape_of(*request));
}

}  // namespace redeliver::tester
