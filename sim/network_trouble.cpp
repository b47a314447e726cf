// The slow code paths of a request: a planned fault targets it, its connection is closed, it meets
// a partition or a delay, or its reply never comes. network.cpp has the common path.

#include <algorithm>

#include "sim/network.h"
#include "sim/world.h"

namespace redeliver::sim {

[[gnu::flatten]] ExchangeId Network::begin_at_risk(Process& self, const RequestTo& to) {
    const Address address = self.doing_;
    const bool is_aimed_at = world_.injector().table().aims_at(address);
    const std::uint32_t dropped_by =
        is_aimed_at
            ? world_.injector().inject_in_process(self, address, Point::before_send).dropped_by
            : no_fault;
    if (!at(to.connection).is_open && !reconnect(self, to, address)) return {};
    Exchange& exchange = allocate(at(to.connection), address);
    // A process that uses another node's connection can crash or pause apart from that node, so its
    // request takes the slow path too, as if a fault targeted it.
    exchange.is_aimed_at = is_aimed_at || exchange.client != self.node_;
    exchange.is_dropped = dropped_by != no_fault;
    exchange.dropped_by = dropped_by;
    return exchange.id;
}

bool Network::reconnect(Process& self, const RequestTo& to, const Address& address) {
    Connection& connection = at(to.connection);
    if (to.continuity == Continuity::any_session) {
        if (is_reachable(connection)) {
            open(connection);
            return true;
        }
        refuse(self, connection, address);
    }
    world_.record(self.node_, address.subject,
                  Refused{.operation = address.operation,
                          .server = connection.server,
                          .occurrence = address.occurrence});
    self.is_doing_ = false;
    return false;
}

bool Network::is_reachable(const Connection& connection) {
    if (!world_.node(connection.server).is_alive) return false;
    return !has_obstacles() || (wall_met(connection.client, connection.server) == nullptr &&
                                wall_met(connection.server, connection.client) == nullptr);
}

void Network::open(Connection& connection) {
    connection.is_open = true;
    connection.loses_requests = connection.loses_replies = false;
    connection.session = next_session_++;
    // Messages keep their order only within a session, so those of an old one delay nothing.
    connection.last_request_arrival = connection.last_reply_arrival = {};
    ++connection.opened;
    connection.client_node = &world_.node(connection.client);
    connection.server_node = &world_.node(connection.server);
    connection.server_incarnation = connection.server_node->incarnation;
}

[[gnu::flatten]] void Network::refuse(Process& self, const Connection& connection,
                                      const Address& address) {
    // A machine whose process died answers with a reset; a dead or unreachable one is silent.
    const Node& server = world_.node(connection.server);
    const bool answers = !server.is_alive && server.crashed_of == CrashOf::process &&
                         wall_between(connection.client, connection.server) == nullptr &&
                         wall_between(connection.server, connection.client) == nullptr;
    if (!answers) return self.sleep_for(configuration_.connect_timeout);
    self.sleep_for(round_trip(address) + 2 * delay_between(connection.client, connection.server));
}

void Network::send_at_risk(Process& self, Exchange& exchange, Duration timeout) {
    put_request_on_wire(exchange);
    begin_waiting(self, exchange, timeout);
    schedule_deadline(exchange);
}

void Network::put_request_on_wire(Exchange& exchange) {
    if (loses_request(exchange)) {
        put(exchange, Place::gone);
    } else {
        const Duration delay = delay_between(exchange.client, exchange.server);
        schedule_arrival(arrival_of_request(exchange, delay), exchange.id,
                         world_.loop().agenda().take_ticket());
    }
}

bool Network::loses_request(Exchange& exchange) {
    Connection& connection = *exchange.link;
    const Wall* const wall = connection.loses_requests
                                 ? wall_between(exchange.client, exchange.server)
                                 : wall_met(exchange.client, exchange.server);
    if (!connection.loses_requests && wall == nullptr) {
        if (!exchange.is_dropped) return false;
        world_.injector().table().note_effect(exchange.dropped_by);
    }
    connection.loses_requests = true;
    swallow(exchange, Swallowed::request, wall != nullptr ? wall->because : exchange.sent);
    return true;
}

bool Network::holds_up_request(Exchange& exchange) {
    const ExchangeId id = exchange.id;
    const auto ends_here = [&] {
        put(exchange, Place::gone);
        return true;
    };
    if (reached_dead_end(exchange)) return ends_here();
    world_.set_cause(exchange.sent);
    const FaultInjector::Injection injected = world_.injector().inject_at_server(
        exchange.address, exchange.client, exchange.server, Point::before_apply);
    world_.injector().apply_pending();
    if (exchange.place != Place::to_server) return true;  // A fault has ended the request.
    if (reached_dead_end(exchange)) return ends_here();
    if (!injected.drops_message()) return postpones_for_pause(id, exchange.server);
    world_.injector().table().note_effect(injected.dropped_by);
    exchange.link->loses_requests = true;
    swallow(exchange, Swallowed::request, injected.because);
    return ends_here();
}

/// If the server is paused, defers the request's arrival until the pause ends, and returns true.
bool Network::postpones_for_pause(ExchangeId id, NodeId server_id) {
    Node& server = world_.at(server_id);
    if (!server.is_paused) return false;
    server.deferred.push_back(
        make_event(world_.now(), EventKind::arrival, id.index, id.generation));
    return true;
}

bool Network::reached_dead_end(const Exchange& exchange) {
    if (is_served(exchange)) return false;
    const Node& server = world_.node(exchange.server);
    // The server's kernel answers with a TCP reset, because the server no longer has this
    // connection. If the whole machine is dead, nothing answers.
    if (server.is_alive || server.crashed_of == CrashOf::process)
        tell_server_gone(exchange.connection, exchange.session);
    return true;
}

void Network::reply_at_risk(Exchange& exchange, std::uint64_t content) {
    if (exchange.link->session != exchange.session || !exchange.link->is_open) {
        world_.record(exchange.server, exchange.address.subject,
                      AnsweredNobody{.operation = exchange.address.operation,
                                     .client = exchange.client,
                                     .occurrence = exchange.address.occurrence});
        return put(exchange, Place::gone);
    }
    record_replied(exchange, content);
    if (loses_reply(exchange)) return put(exchange, Place::gone);
    put_reply_on_wire(exchange, delay_between(exchange.client, exchange.server));
}

bool Network::loses_reply(Exchange& exchange) {
    Connection& connection = *exchange.link;
    const FaultInjector::Injection injected = world_.injector().inject_at_server(
        exchange.address, exchange.client, exchange.server, Point::after_apply);
    if (injected.breaks_server) {
        exchange.trouble = injected.because;
        return true;
    }
    const Wall* const wall = connection.loses_replies
                                 ? wall_between(exchange.server, exchange.client)
                                 : wall_met(exchange.server, exchange.client);
    if (!connection.loses_replies && wall == nullptr) {
        if (!injected.drops_message()) return false;
        world_.injector().table().note_effect(injected.dropped_by);
    }
    connection.loses_replies = true;
    swallow(exchange, Swallowed::reply,
            wall != nullptr ? wall->because : std::max(injected.because, exchange.replied));
    return true;
}

void Network::swallow(Exchange& exchange, Swallowed what, StepNumber because) {
    const bool is_request = what == Swallowed::request;
    exchange.trouble = world_.record_because(
        because, is_request ? exchange.client : exchange.server, exchange.address.subject,
        Dropped{.operation = exchange.address.operation,
                .what = what,
                .receiver = is_request ? exchange.server : exchange.client,
                .occurrence = exchange.address.occurrence});
}

Fate Network::conclude_at_risk(Process& self, Exchange& exchange) {
    exchange.waiting = nullptr;
    const Fate fate = exchange.has_arrived && !self.dying_ ? Fate::arrived : Fate::lost;
    if (!self.dying_) {  // A dying process records nothing.
        world_.loop().agenda().cancel(exchange.deadline);
        if (fate == Fate::arrived) {
            world_.injector().inject_in_process(self, exchange.address, Point::after_reply);
        } else {
            conclude_loss(self, exchange);
        }
        self.is_doing_ = false;
    }
    finish_any(exchange);
    return fate;
}

void Network::conclude_loss(Process& self, Exchange& exchange) {
    const Address& address = exchange.address;
    if (exchange.trouble != no_step) world_.set_cause(exchange.trouble);
    world_.record(self.node_, address.subject,
                  Lost{.operation = address.operation,
                       .reason = exchange.was_reset ? LossReason::reset : LossReason::deadline,
                       .server = exchange.server,
                       .occurrence = address.occurrence});
    if (exchange.link->session == exchange.session && exchange.link->is_open)
        close_by_client(exchange.connection);
}

}  // namespace redeliver::sim
