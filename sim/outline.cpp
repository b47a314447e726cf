// Digests of what is under way in a world, for whoever asks whether two worlds are in one state.

#include "sim/outline.h"

#include "sim/choices.h"
#include "sim/world.h"

namespace redeliver::sim {

namespace {

/// Chains parts, so that their order counts; sums of chains do without one.
template <class... Part>
std::uint64_t chain(Part... parts) {
    std::uint64_t digest = 0;
    ((digest = mix(digest, static_cast<std::uint64_t>(parts))), ...);
    return digest;
}

std::uint64_t outline_of_event(const World& world, const Agenda::Event& event) {
    switch (kind_of(event)) {
    case EventKind::arrival:
    case EventKind::reply_arrival: return 0;  // The network's outline covers these.
    case EventKind::wake:
    case EventKind::deadline:
    case EventKind::signal:
        if (world.processes().is_stale(event)) return 0;
        return chain(event.kind, world.processes().owner_of(event).node());
    case EventKind::disconnect:
    case EventKind::server_gone:
        return chain(event.kind, world.network().client_of_connection(event.index),
                     world.network().server_of_connection(event.index));
    case EventKind::timer:
        if (event.extra != world.node(node_in(event.index)).timer_generation) return 0;
        return chain(event.kind, event.index);
    default: return chain(event.kind, event.index, event.extra);
    }
}

std::uint64_t outline_of_node(const Node& node) {
    std::uint64_t digest = chain(12, node.id, node.is_alive, node.is_paused, node.incarnation,
                                 node.slow_percent, node.spec.clock_offset.count(),
                                 node.usual_drift_ppm.has_value(), node.processes.size());
    for (const Agenda::Event& event : node.deferred) digest = mix(digest, event.kind);
    return digest;
}

}  // namespace

std::uint64_t outline_of(const World& world) {
    std::uint64_t sum = world.network().outline();
    for (const NodeId client : world.network().clients_with_deadlines_aside())
        sum += chain(EventKind::deadline, client);
    world.loop().agenda().for_each(
        [&](const Agenda::Event& event) { sum += outline_of_event(world, event); });
    for (const auto& node : world.nodes_) sum += outline_of_node(*node);
    const FaultTable& faults = world.injector().table();
    for (std::size_t index = 0; index < faults.size(); ++index)
        sum += chain(11, index, faults[index].is_spent, faults[index].has_fired);
    return sum;
}

std::uint64_t Network::outline() const {
    std::uint64_t sum = 0;
    for (const auto& slot : exchanges_) {
        const Exchange& each = *slot;
        if (each.place == Place::gone && each.was_let_go) continue;
        // Polls are alike, however many there have been.
        const bool is_poll = series_of(each.address.subject) == node_series;
        sum += chain(13, each.client, each.server, each.address.operation, each.address.subject,
                     is_poll ? 0 : each.address.occurrence, each.place, !each.was_let_go,
                     each.has_arrived, each.was_reset, each.is_dropped);
    }
    for (const auto& each : connections_)
        sum += chain(14, each->client, each->server, each->is_open, each->loses_requests,
                     each->loses_replies, !each->is_open && each->ended != each->session);
    for (const Wall& each : walls_) sum += chain(15, each.from, each.to);
    for (const Delay& each : delays_) sum += chain(16, each.node, each.by.count());
    return sum;
}

std::vector<NodeId> Network::clients_with_deadlines_aside() const {
    std::vector<NodeId> clients;
    for (const auto& each : exchanges_)
        if (each->has_deadline_aside()) clients.push_back(each->client);
    return clients;
}

NodeId Network::client_of_session(SessionNumber session) const {
    for (const auto& each : connections_)
        if (each->session == session) return each->client;
    return NodeId::none;
}

}  // namespace redeliver::sim
