#include "tester/trial/idle_break.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {

void IdleBreak::begin(How how, std::vector<model::Server*> servers) {
    how_ = how;
    servers_ = std::move(servers);
    // A consumer group shows by itself which member is missing.
    for (Worker& worker : trial_.pool.workers())
        if (worker.child && !worker.style.has_groups && has_younger_replica(worker))
            stand_ins_.push_back(&worker);
    Event& event = trial_.record.events.back();
    if (servers_.size() == 1) event.server = servers_.front()->name();
    if (how == How::silence)
        event.sentence = stand_ins_.empty() ? "idle connections go silent"
                                            : "the idle connections of one replica go silent, and "
                                              "again after the other replicas stop";
    else if (!stand_ins_.empty())
        event.sentence =
            "the idle connections of one replica break, and again after the other replicas stop";
    catch_connections();
}

void IdleBreak::break_all() {
    servers_ = trial_.servers.all();
    catch_connections();
}

bool IdleBreak::has_younger_replica(const Worker& worker) const {
    return std::ranges::any_of(trial_.pool.workers(), [&](const Worker& other) {
        return other.child && other.service == worker.service && other.client > worker.client;
    });
}

void IdleBreak::catch_connections() {
    children_.count();
    const Gate& gate = trial_.gate;
    for (Worker& worker : trial_.pool.workers()) {
        if (!worker.child || worker.is_request || std::ranges::count(stand_ins_, &worker) > 0)
            continue;
        for (const ConnectionId id : gate.connections_of(worker.client)) {
            const Gate::Connection& connection = gate.at(id);
            if (std::ranges::count(servers_, connection.server) == 0) continue;
            if (connection.number != 0 || worker.subscriptions.contains(id))
                strike(id, worker, false);
            else
                watched_.insert(id);
        }
    }
    wait(Phase::catching_polls, timing::idle_poll);
}

bool IdleBreak::strikes_at(ConnectionId id, Worker& worker) {
    if (watched_.erase(id) == 0) return false;
    strike(id, worker, true);
    return true;
}

void IdleBreak::strike(ConnectionId id, Worker& worker, bool has_written) {
    const model::Server& server = *trial_.gate.at(id).server;
    timeline_
        .log(Event::Kind::cut, worker.name, 0,
             fmt::format("{} an idle connection to {}",
                         how_ == How::reset ? "loses" : "hears nothing more on", server.name()))
        .server = server.name();
    // As in an outage, it may exit and leave the rest to its supervisor.
    worker.cut_off.emplace(trial_.servers.index_of(server), 0);
    trial_.disturb(worker);
    if (how_ == How::silence)
        return silent_.add(id, worker, SilentSockets::Peer::gone, has_written);
    trial_.gate.cut(id);
    std::erase(worker.waiting, id);
}

void IdleBreak::proceed() {
    // A request would hang on a silent connection from a pool, and so show nothing.
    const bool strikes_all = how_ == How::reset || trial_.plan.only_watches_schedule();
    for (Worker& worker : trial_.pool.workers())
        if (worker.child && strikes_all)
            for (const ConnectionId id : trial_.gate.connections_of(worker.client))
                if (watched_.contains(id)) strike(id, worker, false);
    watched_.clear();
    if (phase_ == Phase::taking_over) return catch_connections();
    if (stand_ins_.empty()) return trial_.faults.idle_wait.reset();
    for (Worker* const worker : std::exchange(stand_ins_, {}))
        if (worker->child) supervisor_.stop_stand_in(*worker);
    wait(Phase::taking_over, std::nullopt);
}

void IdleBreak::wait(Phase phase, std::optional<Milliseconds> length) {
    phase_ = phase;
    trial_.faults.idle_wait = {trial_.progress.skipped, length};
    trial_.progress.moved = trial_.now();
}

}  // namespace redeliver::tester
