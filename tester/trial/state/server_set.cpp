#include "tester/trial/state/server_set.h"

#include <algorithm>

#include "sim/ensure.h"

namespace redeliver::tester {

ServerSet::ServerSet(const Topology& topology, const Setup& setup, Sandbox* sandbox,
                     const std::function<void()>& attend,
                     const decltype(RelayOptions::connect)& connect_to_service) {
    for (const ServerSpec& spec : topology.servers) {
        if (spec.copy)
            stores_.push_back(owned_stores_.emplace_back(spec.copy(attend, sandbox)).get());
        std::unique_ptr<model::Server> started = spec.copy ? stores_.back()->server()
                                                 : sandbox && spec.start_inside
                                                     ? spec.start_inside(attend, sandbox)
                                                     : spec.start(attend);
        if (!started) continue;
        Member& member = members_.emplace_back(Member{std::move(started)});
        model::Server& server = *member.server;
        sim::ensure(server.name() == spec.name, "a server has the name of its specification");
        all_.push_back(&server);
        if (spec.copy && setup.is_application()) member.store = stores_.back();
        member.faults = topology.faults_of(spec, setup);
        if (!topology.is_broker(spec)) continue;
        sim::ensure(server.inbox() != nullptr, "a server that carries messages has an inbox");
        brokers_.push_back(&server);
        member.style = server.inbox()->style();
        // What redeliver publishes itself, any broker can track. A producer reads nothing.
        const bool is_by_command =
            setup.is_application() || (setup.publish && spec.name == topology.entry);
        member.style.is_tracked = !is_by_command || (member.style.is_tracked && !setup.is_producer);
    }
    if (setup.is_application() && sandbox != nullptr) {
        members_.push_back({relay({.name = "the network between the services",
                                   .connect = connect_to_service,
                                   .is_service = true})});
        all_.push_back(members_.back().server.get());
    }
    entry_ = index_of(topology.entry);
    sim::ensure(is_broker(entry()), "a service gets its messages from the entry");
}

std::size_t ServerSet::index_of(std::string_view name) const {
    const auto found = std::ranges::find(all_, name, &model::Server::name);
    sim::ensure(found != all_.end(), "the topology has every server that it names");
    return static_cast<std::size_t>(found - all_.begin());
}

std::size_t ServerSet::index_of(const model::Server& server) const {
    const auto found = std::ranges::find(all_, &server);
    sim::ensure(found != all_.end(), "a runner uses only its own servers");
    return static_cast<std::size_t>(found - all_.begin());
}

bool ServerSet::is_broker(const model::Server& server) const {
    return std::ranges::count(brokers_, &server) > 0;
}

const model::DeliveryStyle& ServerSet::style_of(const model::Server& server) const {
    return members_[index_of(server)].style;
}

const std::vector<const WorkerFault*>& ServerSet::faults_of(const model::Server& server) const {
    return members_[index_of(server)].faults;
}

std::vector<const WorkerFault*> ServerSet::idle_faults() const {
    std::vector<const WorkerFault*> rows = faults_of(entry());
    for (const WorkerFault& row : general_faults()) rows.push_back(&row);
    std::erase_if(rows, [](const WorkerFault* row) { return row->when_idle == nullptr; });
    return rows;
}

bool ServerSet::can_go_silent(const model::Server& server) const {
    return std::ranges::count(faults_of(server), Fault::silent_connection.name,
                              &WorkerFault::name) > 0;
}

bool ServerSet::have_own_clocks() const {
    return std::ranges::all_of(brokers_, &model::Server::has_own_clock);
}

}  // namespace redeliver::tester
