// Outages: a server drops all connections, and refuses new ones for a while.

#include <algorithm>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Fault;

void Trial::begin_idle_outage() {
    for (model::Protocol* const server : protocols) {
        const std::string step = server == &broker ? std::string(processes::idle_step)
                                                   : processes::idle_step_of(server->name());
        for (const Fault fault : {Fault::short_outage, Fault::long_outage, Fault::empty_restart})
            if (take_fault(fault, step, 0)) begin_outage(fault, *server);
    }
}

void Trial::begin_outage(Fault fault, model::Protocol& server) {
    // The last event is that of the fault.
    record_.events.back().server = server.name();
    if (outage_) end_outage();
    outage_ = Outage{.server = &server,
                     .length = fault == Fault::long_outage ? processes::long_outage_time
                                                           : processes::short_outage_time,
                     .began = now(),
                     .skipped = record_.skipped,
                     .steps = record_.steps.size()};
    for (Worker& worker : pool.workers()) {
        if (!worker.child) continue;
        cut_off_.emplace(std::pair(worker.client, &server), connections_to(worker, server));
        gate.begin_outage(worker.client, server);
        worker.has_seen_outage = true;
        disturb(worker);
        std::erase_if(worker.waiting, [&](ConnectionId id) { return gate.find(id) == nullptr; });
    }
    if (fault != Fault::empty_restart) return;
    broker.clear_all();
    has_lost_data_ = true;
    are_tables_stale_ = true;
    log_tables();
}

Trial::Milliseconds Trial::outage_left() const {
    // Workers that retry through another server without a pause would never let time be skipped.
    constexpr std::size_t max_steps = 40;
    if (record_.steps.size() > outage_->steps + max_steps) return 0ms;
    return outage_->length - (record_.skipped - outage_->skipped) -
           std::chrono::floor<Milliseconds>(now() - outage_->began);
}

/// Returns whether an outage was going on.
bool Trial::awaits_outage() {
    if (!outage_) return false;
    const Milliseconds left = outage_left();
    if (left <= 0ms) {
        end_outage();
    } else if (has_clock() && !may_be_working(false)) {
        // The steps are short, because many clients give up after a number of attempts.
        constexpr std::size_t many_steps = 10;
        const bool is_retrying = record_.steps.size() > outage_->steps + many_steps;
        const bool spins = std::ranges::any_of(pool.workers(), [](const Worker& worker) {
            return worker.child && worker.is_spinning;
        });
        advance(std::max(50ms, (outage_->length - left) / (is_retrying ? 2
                                                           : spins     ? 5
                                                                       : 30)),
                left);
    }
    if (outage_) waiting_for_ = fmt::format("the outage of {} to end", outage_->server->name());
    return true;
}

void Trial::end_outage() {
    const Outage outage = *std::exchange(outage_, std::nullopt);
    // The broker's clock has stood still for the part that passed in real time.
    if (!clock_runs_ && broker.has_own_clock())
        set_broker_time(broker_time_ + std::chrono::floor<Milliseconds>(now() - outage.began));
    gate.end_outage();
    log_event(processes::Event::Kind::server_back, "", 0,
              fmt::format("{} is back", outage.server->name()))
        .server = outage.server->name();
    for (Worker& worker : pool.workers())
        if (worker.child && outage.server == &broker) disturb(worker);
    for (Worker* const worker : outage.absent) restart(*worker);
    moved_ = now();
    rounds_ = 0;
    if (!has_lost_data_ && !postponed_.empty()) publish_first_round();
}

std::size_t Trial::connections_to(const Worker& worker, const model::Protocol& server) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(gate.connections_of(worker.client),
                              [&](ConnectionId id) { return gate.find(id)->protocol == &server; }));
}

}  // namespace redeliver::bridge
