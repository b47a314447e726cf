// The way of a request and its answer.
//
// Each stage of it is compiled as one piece (flatten), and what is rare is kept out of it
// (noinline): calls and returns would be a fifth of its cost.

#include "sim/network.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"
#include "sim/world.h"

namespace redeliver::sim {

ConnectionId Network::connect(NodeId client, NodeId server) {
    ensure(client != server, "a connection joins two nodes");
    connections_.push_back({.client = client, .server = server});
    return ConnectionId{static_cast<std::uint32_t>(connections_.size() - 1)};
}

[[gnu::flatten]] ExchangeId Network::begin(Process& self, ConnectionId id, OperationKind operation,
                                           Subject subject, Continuity continuity) {
    if (self.is_refused()) return {};
    if (subject == Subject::none) subject = subject_of(self.node_);
    const Address address{operation, subject, world_.count(subject, operation)};
    self.doing_ = {operation, subject, address.occurrence};
    self.is_doing_ = true;
    self.doing_phase_ = CutAt::unsent;
    const bool is_aimed_at = world_.faults().aims_at(address);
    std::uint32_t dropped_by = no_fault;
    if (is_aimed_at) [[unlikely]]
        dropped_by = world_.strike_within(self, address, Point::before_send).dropped_by;
    if (!at(id).is_open && !reconnect(self, id, address, continuity)) return {};
    const ExchangeId exchange = allocate(id, address);
    exchanges_[exchange.index].dropped_by = dropped_by;
    exchanges_[exchange.index].is_aimed_at = is_aimed_at;
    return exchange;
}

bool Network::reconnect(Process& self, ConnectionId id, const Address& address,
                        Continuity continuity) {
    if (continuity == Continuity::any_session) {
        if (is_reachable(at(id))) {
            open(at(id));
            return true;
        }
        refuse(self, at(id), address);
    }
    world_.record(self.node_, address.subject,
                  Refused{.operation = address.operation,
                          .server = at(id).server,
                          .occurrence = address.occurrence});
    self.is_doing_ = false;
    return false;
}

[[gnu::flatten]] Fate Network::await(Process& self, ExchangeId id, Duration timeout) {
    send(self, id, timeout);
    self.park();
    // If the client was killed, Killed is on its way and node_crashed has cleared up.
    if (self.dying_) return Fate::lost;  // The trial is over.
    Exchange& exchange = exchanges_[id.index];
    exchange.waiting = nullptr;
    if (!exchange.has_arrived) return conclude_loss(self, id);
    world_.cancel(exchange.deadline);
    if (exchange.is_aimed_at) [[unlikely]]
        world_.strike_within(self, exchange.address, Point::after_reply);
    self.is_doing_ = false;
    return Fate::arrived;
}

[[gnu::flatten]] void Network::finish(ExchangeId id) {
    ensure(is_current(id), "an exchange is finished once");
    Exchange& exchange = exchanges_[id.index];
    exchange.client_holds = false;
    Connection& connection = connections_[exchange.connection];
    if (connection.current == id) connection.current = {};
    let_go(id.index);
}

void Network::open(Connection& connection) {
    connection.is_open = true;
    connection.loses_requests = connection.loses_replies = false;
    connection.session = next_session_++;
    // Order holds within one session: what an earlier one still has on the wire delays nothing.
    connection.last_request_arrival = connection.last_reply_arrival = {};
    ++connection.opened;
    connection.server_incarnation = world_.node(connection.server).incarnation;
}

bool Network::is_reachable(const Connection& connection) {
    return world_.node(connection.server).is_alive &&
           wall_met(connection.client, connection.server) == nullptr &&
           wall_met(connection.server, connection.client) == nullptr;
}

void Network::refuse(Process& self, const Connection& connection, const Address& address) {
    // A machine whose process died answers with a reset; a dead or unreachable one is silent.
    const Node& server = world_.node(connection.server);
    const bool answers = !server.is_alive && server.crashed_of == CrashOf::process &&
                         wall_between(connection.client, connection.server) == nullptr &&
                         wall_between(connection.server, connection.client) == nullptr;
    const SubjectKey key = world_.key_of(address.subject);
    self.sleep_for(answers ? latency(Label{"latency.request"}, key, address, connection) +
                                 latency(Label{"latency.reply"}, key, address, connection)
                           : configuration_.connect_timeout);
}

void Network::add_slot() {
    free_ = static_cast<std::uint32_t>(exchanges_.size());
    exchanges_.emplace_back();
}

inline ExchangeId Network::allocate(ConnectionId id, const Address& address) {
    if (free_ == ExchangeId{}.index) [[unlikely]]
        add_slot();
    const std::uint32_t index = std::exchange(free_, exchanges_[free_].next_free);
    Connection& connection = at(id);
    ensure(connection.current == ExchangeId{}, "a connection carries one request at a time");
    Exchange& exchange = exchanges_[index];
    static constexpr Progress none;
    static_cast<Progress&>(exchange) = none;
    exchange.connection = static_cast<std::uint32_t>(id);
    exchange.session = connection.session;
    exchange.server_incarnation = connection.server_incarnation;
    exchange.client = connection.client;
    exchange.server = connection.server;
    exchange.address = {address.operation, address.subject, address.occurrence};
    exchange.key = world_.key_of(address.subject);
    connection.current = {index, exchange.generation};
    if (series_of(address.subject) != node_series) ++about_subjects_;
    return connection.current;
}

void Network::put(std::uint32_t index, Place place) {
    exchanges_[index].place = place;
    if (place == Place::gone) let_go(index);
}

void Network::let_go(std::uint32_t index) {
    Exchange& exchange = exchanges_[index];
    if (exchange.client_holds) return;
    if (exchange.place != Place::gone && exchange.place != Place::with_client) return;
    ++exchange.generation;
    if (series_of(exchange.address.subject) != node_series) --about_subjects_;
    exchange.next_free = std::exchange(free_, index);
}

void Network::send(Process& self, ExchangeId id, Duration timeout) {
    Exchange& exchange = exchanges_[id.index];
    Connection& connection = connections_[exchange.connection];
    const Address& address = exchange.address;
    exchange.sent = world_.record(self.node_, address.subject,
                                  Sent{.operation = address.operation,
                                       .server = exchange.server,
                                       .occurrence = address.occurrence});
    self.doing_phase_ = CutAt::in_flight;
    const bool is_at_risk = exchange.is_aimed_at || connection.loses_requests || !walls_.empty();
    if (is_at_risk && loses_request(id)) {
        put(id.index, Place::gone);
    } else {
        connection.last_request_arrival = std::max(
            connection.last_request_arrival,
            world_.now() + latency(Label{"latency.request"}, exchange.key, address, connection));
        exchange.place = Place::to_server;
        world_.schedule_arrival(connection.last_request_arrival, id);
    }
    exchange.waiting = &self;
    exchange.deadline = self.deadline_at(world_.now() + timeout);
}

bool Network::loses_request(ExchangeId id) {
    Exchange& exchange = exchanges_[id.index];
    Connection& connection = connections_[exchange.connection];
    const Wall* const wall = connection.loses_requests
                                 ? wall_between(exchange.client, exchange.server)
                                 : wall_met(exchange.client, exchange.server);
    if (!connection.loses_requests && wall == nullptr) {
        if (exchange.dropped_by == no_fault) return false;
        world_.note_effect(exchange.dropped_by);
    }
    connection.loses_requests = true;
    swallow(exchange, Swallowed::request, wall != nullptr ? wall->because : exchange.sent);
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

void Network::on_arrival(ExchangeId id) {
    if (!is_current(id) || exchanges_[id.index].place != Place::to_server) return;
    Exchange& exchange = exchanges_[id.index];
    const Node& server = world_.node(exchange.server);
    const bool is_at_risk =
        exchange.is_aimed_at || !is_served(exchange) || server.is_paused || world_.owes_strikes();
    if (is_at_risk && holds_up_request(id)) return;
    world_.set_cause(exchange.sent);
    exchange.place = Place::at_server;
    ensure(server.spec.service != nullptr, "requests are sent to nodes that serve");
    server.spec.service->on_request(id);
}

bool Network::holds_up_request(ExchangeId id) {
    Exchange& exchange = exchanges_[id.index];
    const auto ends_here = [&] {
        put(id.index, Place::gone);
        return true;
    };
    if (reached_dead_end(exchange)) return ends_here();
    world_.set_cause(exchange.sent);
    const World::Struck struck =
        world_.strike_outside(exchange.address, exchange.client, exchange.server,
                              Point::before_apply, World::Timing::at_once);
    if (exchange.place != Place::to_server) return true;  // The fault cut it off.
    if (reached_dead_end(exchange)) return ends_here();
    if (!struck.drops_message()) return world_.postpone_if_paused(id, exchange.server);
    world_.note_effect(struck.dropped_by);
    connections_[exchange.connection].loses_requests = true;
    swallow(exchange, Swallowed::request, struck.because);
    return ends_here();
}

inline bool Network::is_served(const Exchange& exchange) const {
    const Node& server = world_.node(exchange.server);
    return server.is_alive && server.incarnation == exchange.server_incarnation &&
           exchange.session > connections_[exchange.connection].ended;
}

bool Network::reached_dead_end(const Exchange& exchange) {
    if (is_served(exchange)) return false;
    const Node& server = world_.node(exchange.server);
    // The kernel resets a connection that nobody holds any more; a dead machine stays silent.
    if (server.is_alive || server.crashed_of == CrashOf::process)
        tell_server_gone(exchange.connection, exchange.session);
    return true;
}

[[gnu::flatten]] void Network::reply(ExchangeId id, std::uint64_t content) {
    if (!is_owed(id)) return;
    Exchange& exchange = exchanges_[id.index];
    Connection& connection = connections_[exchange.connection];
    const Address& address = exchange.address;
    if (connection.session != exchange.session || !connection.is_open) {
        world_.record(exchange.server, address.subject,
                      AnsweredNobody{.operation = address.operation,
                                     .client = exchange.client,
                                     .occurrence = address.occurrence});
        return put(id.index, Place::gone);
    }
    exchange.replied = world_.record(exchange.server, address.subject,
                                     Replied{.operation = address.operation,
                                             .client = exchange.client,
                                             .occurrence = address.occurrence,
                                             .content = content});
    const bool is_at_risk = exchange.is_aimed_at || connection.loses_replies || !walls_.empty();
    if (is_at_risk && loses_reply(id)) return put(id.index, Place::gone);
    connection.last_reply_arrival =
        std::max(connection.last_reply_arrival,
                 world_.now() + latency(Label{"latency.reply"}, exchange.key, address, connection));
    exchange.place = Place::to_client;
    world_.schedule_reply_arrival(connection.last_reply_arrival, id);
}

bool Network::loses_reply(ExchangeId id) {
    Exchange& exchange = exchanges_[id.index];
    Connection& connection = connections_[exchange.connection];
    const World::Struck struck =
        world_.strike_outside(exchange.address, exchange.client, exchange.server,
                              Point::after_apply, World::Timing::after_this_event);
    if (struck.breaks_server) {
        exchange.trouble = struck.because;
        return true;
    }
    const Wall* const wall = connection.loses_replies
                                 ? wall_between(exchange.server, exchange.client)
                                 : wall_met(exchange.server, exchange.client);
    if (!connection.loses_replies && wall == nullptr) {
        if (!struck.drops_message()) return false;
        world_.note_effect(struck.dropped_by);
    }
    connection.loses_replies = true;
    swallow(exchange, Swallowed::reply,
            wall != nullptr ? wall->because : std::max(struck.because, exchange.replied));
    return true;
}

[[gnu::flatten]] void Network::on_reply_arrival(ExchangeId id) {
    if (!is_current(id) || exchanges_[id.index].place != Place::to_client) return;
    Exchange& exchange = exchanges_[id.index];
    Process* const client = exchange.waiting;
    if (client == nullptr) return put(id.index, Place::gone);
    exchange.place = Place::gone;
    exchange.has_arrived = true;
    client->last_step_ =
        world_.record_because(exchange.replied, exchange.client, exchange.address.subject,
                              Arrived{.operation = exchange.address.operation,
                                      .server = exchange.server,
                                      .occurrence = exchange.address.occurrence});
    world_.resume_signalled(*client);
}

Turn Network::turn_of(ExchangeId id, Direction direction) const {
    const bool is_request = direction == Direction::request;
    if (!is_current(id) || at(id).place != (is_request ? Place::to_server : Place::to_client))
        return {.order = Turn::Order::moot};
    return turn_of(at(id).connection, at(id).session, direction);
}

Turn Network::turn_of(std::uint32_t connection, SessionNumber session, Direction direction) const {
    return {Turn::Order::free, connections_[connection].client,
            std::uint64_t{session} * 2 + static_cast<std::uint64_t>(direction)};
}

Fate Network::conclude_loss(Process& self, ExchangeId id) {
    Exchange& exchange = exchanges_[id.index];
    const Address& address = exchange.address;
    world_.cancel(exchange.deadline);
    if (exchange.trouble != no_step) world_.set_cause(exchange.trouble);
    world_.record(self.node_, address.subject,
                  Lost{.operation = address.operation,
                       .reason = exchange.was_reset ? LossReason::reset : LossReason::deadline,
                       .server = exchange.server,
                       .occurrence = address.occurrence});
    Connection& connection = connections_[exchange.connection];
    if (connection.session == exchange.session && connection.is_open)
        close_by_client(exchange.connection);
    self.is_doing_ = false;
    return Fate::lost;
}

inline Duration Network::latency(Label label, SubjectKey key, const Address& address,
                                 const Connection& connection) {
    const Duration usual = configuration_.latency.sample(
        world_.choices().bits(label, key, address.operation, address.occurrence));
    return delays_.empty() ? usual : usual + delay_between(connection.client, connection.server);
}

}  // namespace redeliver::sim
