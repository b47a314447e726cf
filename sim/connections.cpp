// How connections are closed, reset and lost, and how partitions and delays affect them.

#include <algorithm>

#include "sim/network.h"
#include "sim/world.h"

namespace redeliver::sim {

void Network::close_by_client(std::uint32_t connection) {
    Connection& link = *connections_[connection];
    link.is_open = false;
    lose_pipelined(link, world_.cause());
    const bool is_heard = !link.loses_requests && wall_met(link.client, link.server) == nullptr;
    tell_client_gone(connection, is_heard ? farewell_latency(link) : configuration_.keepalive);
}

void Network::on_disconnect(std::uint32_t connection, SessionNumber session) {
    Connection& link = *connections_[connection];
    const Node& server = world_.node(link.server);
    link.ended = std::max(link.ended, session);
    if (!server.is_alive) return;
    cut_off(session, server.trouble);
    if (server.spec.service != nullptr) server.spec.service->on_disconnect(session);
}

void Network::on_server_gone(std::uint32_t connection, SessionNumber session) {
    Connection& link = *connections_[connection];
    if (link.session != session || !link.is_open) return;
    link.is_open = false;
    lose_pipelined(link, world_.node(link.server).trouble);
    if (link.current == nullptr) return;
    Exchange& exchange = *link.current;
    Process* const client = exchange.waiting;
    if (client == nullptr || exchange.has_arrived) return;
    exchange.was_reset = true;
    if (exchange.trouble == no_step) exchange.trouble = world_.node(exchange.server).trouble;
    world_.processes().signal_now(*client);
}

void Network::cut_off(SessionNumber session, StepNumber because) {
    for (const auto& slot : exchanges_) {
        Exchange& exchange = *slot;
        if (exchange.session != session || exchange.place != Place::at_server) continue;
        if (exchange.trouble == no_step) exchange.trouble = because;
        put(exchange, Place::gone);
    }
}

void Network::node_crashed(NodeId node, CrashOf of) {
    for (std::uint32_t index = 0; index < connections_.size(); ++index)
        if (connections_[index]->client == node) client_crashed(index, of);
    server_lost(node, of);
}

void Network::client_crashed(std::uint32_t index, CrashOf of) {
    Connection& connection = *connections_[index];
    if (connection.current != nullptr) {
        world_.loop().agenda().cancel(connection.current->deadline);
        finish(*connection.current);
    }
    while (!connection.pipelined.empty()) abandon(connection.pipelined.back()->id);
    if (!connection.is_open) return;
    if (of == CrashOf::process) return close_by_client(index);
    connection.is_open = false;
    tell_client_gone(index, configuration_.keepalive);
}

void Network::server_lost(NodeId node, CrashOf of) {
    // The server also holds requests of closed sessions. Release them too, or they would leak.
    for (const auto& slot : exchanges_) {
        Exchange& exchange = *slot;
        if (exchange.server != node || exchange.place != Place::at_server) continue;
        exchange.trouble = world_.node(node).trouble;
        put(exchange, Place::gone);
    }
    if (of == CrashOf::machine) return;
    for (std::uint32_t index = 0; index < connections_.size(); ++index) {
        const Connection& connection = *connections_[index];
        if (connection.server == node && connection.is_open)
            tell_server_gone(index, connection.session);
    }
}

bool Network::reset_node(NodeId node) {
    bool had_any = false;
    for (std::uint32_t index = 0; index < connections_.size(); ++index) {
        const Connection& connection = *connections_[index];
        if (connection.client != node && connection.server != node) continue;
        if (!connection.is_open) continue;
        had_any = true;
        const StepNumber reset = world_.record(connection.client, subject_of(connection.client),
                                               ConnectionReset{.server = connection.server});
        if (Exchange* const current = connection.current) {
            current->trouble = reset;
            // On a TCP reset, the kernel discards the data that the client has not read.
            if (current->place == Place::to_client) put(*current, Place::gone);
        }
        for (Exchange* const exchange : connection.pipelined) {
            exchange->trouble = reset;
            if (exchange->place == Place::to_client) put(*exchange, Place::gone);
        }
        on_disconnect(index, connection.session);
        tell_server_gone(index, connection.session);
    }
    return had_any;
}

bool Network::half_open(NodeId node) {
    bool had_any = false;
    for (std::uint32_t index = 0; index < connections_.size(); ++index) {
        const Connection& connection = *connections_[index];
        if (connection.client != node && connection.server != node) continue;
        if (!connection.is_open) continue;
        had_any = true;
        const bool is_client = connection.client == node;
        const NodeId other = is_client ? connection.server : connection.client;
        const StepNumber because =
            world_.record(node, subject_of(node),
                          Disturbed{.what = Disturbed::What::half_open,
                                    .detail = static_cast<std::uint32_t>(other)});
        if (is_client) {
            lose_client_end(index, because);
        } else {
            lose_server_end(index, because);
        }
    }
    return had_any;
}

void Network::lose_client_end(std::uint32_t index, StepNumber because) {
    Connection& connection = *connections_[index];
    connection.is_open = false;
    tell_client_gone(index, configuration_.keepalive);
    lose_pipelined(connection, because);
    if (connection.current == nullptr) return;
    Exchange& exchange = *connection.current;
    if (exchange.waiting == nullptr || exchange.has_arrived) return;
    exchange.was_reset = true;
    exchange.trouble = because;
    // A reply in flight is lost, because the client's machine no longer has this connection.
    if (exchange.place == Place::to_client) put(exchange, Place::gone);
    world_.signal(*exchange.waiting);
}

void Network::lose_server_end(std::uint32_t index, StepNumber because) {
    const Connection& connection = *connections_[index];
    if (connection.current != nullptr) connection.current->trouble = because;
    for (Exchange* const exchange : connection.pipelined) exchange->trouble = because;
    on_disconnect(index, connection.session);
}

void Network::tell_client_gone(std::uint32_t connection, Duration after) {
    Connection& link = *connections_[connection];
    link.last_request_arrival = std::max(link.last_request_arrival, world_.now() + after);
    world_.loop().schedule(
        make_event(link.last_request_arrival, EventKind::disconnect, connection, link.session));
}

void Network::tell_server_gone(std::uint32_t connection, SessionNumber session) {
    Connection& link = *connections_[connection];
    if (wall_met(link.server, link.client) != nullptr) return;
    Instant arrival = world_.now() + farewell_latency(link);
    if (link.session == session) {  // The close arrives after the replies in flight.
        arrival = std::max(arrival, link.last_reply_arrival);
        link.last_reply_arrival = arrival;
    }
    world_.loop().schedule(make_event(arrival, EventKind::server_gone, connection, session));
}

Duration Network::farewell_latency(const Connection& connection) {
    return configuration_.latency.sample(world_.choices().bits(
               Label{"latency.farewell"}, world_.node(connection.client).key, connection.opened)) +
           delay_between(connection.client, connection.server);
}

Duration Network::delay_between(NodeId one, NodeId other) {
    const Delay* longest = nullptr;
    for (const Delay& delay : delays_)
        if ((delay.node == one || delay.node == other) &&
            (longest == nullptr || delay.by > longest->by))
            longest = &delay;
    if (longest == nullptr) return {};
    world_.injector().table().note_effect(longest->fault);
    return longest->by;
}

void Network::delay(NodeId node, Duration by, Instant until, std::uint32_t fault) {
    delays_.push_back({node, by, until, fault});
    ++obstacles_;
}

bool Network::end_delay(NodeId node, Instant now) {
    const std::size_t ended = std::erase_if(
        delays_, [&](const Delay& delay) { return delay.node == node && delay.until <= now; });
    obstacles_ -= ended;
    return ended > 0;
}

const Network::Wall* Network::wall_between(NodeId from, NodeId to) const {
    for (const Wall& wall : walls_)
        if (wall.from == from && wall.to == to) return &wall;
    return nullptr;
}

const Network::Wall* Network::wall_met(NodeId from, NodeId to) {
    const Wall* const wall = wall_between(from, to);
    if (wall != nullptr) world_.injector().table().note_effect(wall->fault);
    return wall;
}

bool Network::partition(NodeId from, NodeId to, Instant until, StepNumber because,
                        std::uint32_t fault) {
    for (Wall& wall : walls_) {
        if (wall.from != from || wall.to != to) continue;
        const bool is_longer = until > wall.until;
        wall.until = std::max(wall.until, until);
        return is_longer;
    }
    walls_.push_back({from, to, until, because, fault});
    ++obstacles_;
    return false;
}

bool Network::heal_partition(NodeId from, NodeId to, Instant now) {
    const std::size_t healed = std::erase_if(walls_, [&](const Wall& wall) {
        return wall.from == from && wall.to == to && wall.until <= now;
    });
    obstacles_ -= healed;
    return healed > 0;
}

std::vector<std::pair<NodeId, NodeId>> Network::partitions() const {
    std::vector<std::pair<NodeId, NodeId>> all;
    all.reserve(walls_.size());
    for (const Wall& wall : walls_) all.emplace_back(wall.from, wall.to);
    return all;
}

}  // namespace redeliver::sim
