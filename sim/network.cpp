// The way that nearly all requests and their answers take. What goes wrong on it is in
// network_trouble.cpp.
//
// Each stage of it is compiled as one piece (flatten), and what is rare is kept out of it
// (noinline): calls and returns would be a fifth of its cost.

#include "sim/network.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/ensure.h"
#include "sim/world.h"

namespace redeliver::sim {

ConnectionId Network::connect(NodeId client, NodeId server) {
    ensure(client != server, "a connection joins two nodes");
    const auto number = static_cast<std::uint32_t>(connections_.size());
    Line& line = *connections_.emplace_back(std::make_unique<Connection>());
    line = {.connection = number, .client = client, .server = server};
    return ConnectionId{number};
}

[[gnu::flatten]] ExchangeId Network::begin(Process& self, const RequestTo& to) {
    if (self.is_refused()) return {};
    const Subject subject = to.subject == Subject::none ? subject_of(self.node_) : to.subject;
    const Address address{to.operation, subject, world_.count(subject, to.operation)};
    self.doing_ = {address.operation, subject, address.occurrence};
    self.is_doing_ = true;
    self.doing_phase_ = CutAt::unsent;
    self.polled_at_ = world_.now();
    Connection& connection = at(to.connection);
    if (!connection.is_open || connection.client != self.node_ ||
        world_.injector().table().may_aim_at(address)) [[unlikely]]
        return begin_at_risk(self, to);
    return allocate(connection, address).id;
}

void Network::add_slot() {
    const auto index = static_cast<std::uint32_t>(exchanges_.size());
    free_ = exchanges_.emplace_back(std::make_unique<Exchange>()).get();
    free_->id.index = index;
}

Network::Exchange& Network::allocate(Connection& connection, const Address& address) {
    ensure(connection.current == nullptr, "a request that blocks has its connection to itself");
    if (free_ == nullptr) [[unlikely]]
        add_slot();
    Exchange& exchange = *std::exchange(free_, free_->next_free);
    static_cast<Line&>(exchange) = connection;
    static_cast<Progress&>(exchange) = {};
    exchange.link = &connection;
    exchange.address = {address.operation, address.subject, address.occurrence};
    exchange.as_sent = {.operation = address.operation,
                        .server = connection.server,
                        .occurrence = address.occurrence};
    connection.current = &exchange;
    if (series_of(address.subject) != node_series) ++about_subjects_;
    exchange.latencies = latencies_of(address.subject);
    return exchange;
}

[[gnu::flatten]] Fate Network::await(Process& self, ExchangeId id, Duration timeout) {
    Exchange& exchange = at(id);
    self.doing_phase_ = CutAt::in_flight;
    exchange.sent = world_.record(*self.actor_, exchange.address.subject, exchange.as_sent);
    if (exchange.is_aimed_at || exchange.link->loses_requests || has_obstacles()) [[unlikely]] {
        send_at_risk(self, exchange, timeout);
        self.park();
    } else {
        const Instant arrival = arrival_of_request(exchange, {});
        const Agenda::Ticket ticket = world_.loop().agenda().take_ticket();
        begin_waiting(self, exchange, timeout);
        if (!try_fast_path(self, exchange, arrival, ticket)) self.give_way();
    }
    // If the client was killed, Killed is on its way and node_crashed has cleared up.
    if (!exchange.has_arrived || exchange.is_aimed_at || self.dying_) [[unlikely]]
        return conclude_at_risk(self, exchange);
    world_.loop().agenda().cancel(exchange.deadline);
    self.is_doing_ = false;
    finish(exchange);
    return Fate::arrived;
}

Instant Network::arrival_of_request(Exchange& exchange, Duration delay) {
    const Duration usual = latency(exchange.latencies.request, exchange.address);
    exchange.place = Place::to_server;
    Instant& last = exchange.link->last_request_arrival;
    return last = std::max(last, world_.now() + usual + delay);
}

void Network::schedule_arrival(Instant instant, ExchangeId id, Agenda::Ticket ticket) {
    world_.loop().agenda().post(make_event(instant, EventKind::arrival, id.index, id.generation),
                                ticket);
}

void Network::schedule_reply(Instant instant, const Exchange& exchange) {
    world_.loop().agenda().schedule(
        make_event(instant, EventKind::reply_arrival, exchange.id.index, exchange.id.generation),
        exchange.reply_ticket);
}

void Network::begin_waiting(Process& self, Exchange& exchange, Duration timeout) {
    constexpr Duration for_ever = Duration::max() / 2;
    exchange.waiting = &self;
    exchange.waits_until = world_.now() + std::clamp(timeout, Duration{}, for_ever);
    exchange.ticket = world_.processes().begin_wait(self);
    if (exchange.waits_until <= first_deadline_) [[unlikely]]
        note_early_deadline(exchange);
}

void Network::note_early_deadline(Exchange& exchange) {
    constexpr std::size_t most_to_look_through = 256;
    if (!keeps_deadlines_aside_ || exchanges_.size() > most_to_look_through)
        return schedule_deadline(exchange);
    first_deadline_ = exchange.waits_until;
    world_.loop().update_horizon();
}

void Network::schedule_deadline(Exchange& exchange) {
    if (!exchange.has_deadline_aside()) return;
    exchange.deadline = world_.processes().schedule_deadline(*exchange.waiting,
                                                             exchange.waits_until, exchange.ticket);
}

void Network::look_at_deadlines(Instant next) {
    // So that there is no look through all of them for each one, where many are about to pass.
    constexpr Duration well_after = std::chrono::milliseconds{100};
    Instant first = Instant::max();
    for (const auto& each : exchanges_)
        if (each->has_deadline_aside()) first = std::min(first, each->waits_until);
    first_deadline_ = first;
    if (first_deadline_ - well_after > next) return;
    first_deadline_ = Instant::max();
    for (const auto& each : exchanges_) schedule_deadline(*each);
}

/// Sees to the arrival of its request, and then of the answer, as long as nothing else comes first.
/// True when it has the answer.
bool Network::try_fast_path(Process& self, Exchange& exchange, Instant arrival,
                            Agenda::Ticket ticket) {
    return world_.fast_path().run(self, [&] {
        if (!world_.loop().agenda().is_clear_through(arrival) || !arrives_as_usual(exchange) ||
            !world_.fast_path().advance_to(arrival)) {
            schedule_arrival(arrival, exchange.id, ticket);
            return false;
        }
        exchange.is_on_fast_path = true;
        hand_to_server(exchange);
        exchange.is_on_fast_path = false;
        if (exchange.place != Place::to_client) return false;
        const Instant answer = exchange.link->last_reply_arrival;
        if (!world_.loop().agenda().is_clear_through(answer) ||
            !world_.fast_path().advance_to(answer)) {
            schedule_reply(answer, exchange);
            return false;
        }
        hand_to_client(exchange);
        return true;
    });
}

[[gnu::flatten]] void Network::on_arrival(ExchangeId id) {
    Exchange& exchange = at(id);
    if (!is_current(id) || exchange.place != Place::to_server) return;
    const bool is_at_risk =
        exchange.is_aimed_at || !arrives_as_usual(exchange) || world_.fast_path().needs_loop();
    if (is_at_risk && holds_up_request(exchange)) return;
    hand_to_server(exchange);
}

// A session is opened with a living server, whose incarnation ends when it crashes.
bool Network::is_served(const Exchange& exchange) const {
    return exchange.link->server_node->incarnation == exchange.server_incarnation &&
           exchange.session > exchange.link->ended;
}

bool Network::arrives_as_usual(const Exchange& exchange) const {
    return is_served(exchange) && !exchange.link->server_node->is_paused;
}

void Network::hand_to_server(Exchange& exchange) {
    Service* const service = exchange.link->server_node->spec.service;
    ensure(service != nullptr, "requests are sent to nodes that serve");
    world_.set_cause(exchange.sent);
    exchange.place = Place::at_server;
    service->on_request(exchange.id);
}

[[gnu::flatten]] void Network::reply(ExchangeId id, std::uint64_t content) {
    if (!is_owed(id)) return;
    Exchange& exchange = at(id);
    const Connection& connection = *exchange.link;
    if (connection.session != exchange.session || !connection.is_open || connection.loses_replies ||
        exchange.is_aimed_at || has_obstacles()) [[unlikely]]
        return reply_at_risk(exchange, content);
    record_replied(exchange, content);
    put_reply_on_wire(exchange, {});
}

void Network::record_replied(Exchange& exchange, std::uint64_t content) {
    exchange.replied = world_.record(*exchange.link->server_node, exchange.address.subject,
                                     Replied{.operation = exchange.address.operation,
                                             .client = exchange.client,
                                             .occurrence = exchange.address.occurrence,
                                             .content = content});
}

void Network::put_reply_on_wire(Exchange& exchange, Duration delay) {
    const Duration usual = latency(exchange.latencies.reply, exchange.address);
    exchange.place = Place::to_client;
    Instant& last = exchange.link->last_reply_arrival;
    last = std::max(last, world_.now() + usual + delay);
    if (exchange.is_on_fast_path) {
        exchange.reply_ticket = world_.loop().agenda().take_ticket();
    } else {
        world_.loop().post(
            make_event(last, EventKind::reply_arrival, exchange.id.index, exchange.id.generation));
    }
}

[[gnu::flatten]] void Network::on_reply_arrival(ExchangeId id) {
    Exchange& exchange = at(id);
    if (!is_current(id) || exchange.place != Place::to_client) return;
    if (exchange.waiting == nullptr) return keep_reply(exchange);
    hand_to_client(exchange);
    world_.processes().signal_now(*exchange.waiting);
}

void Network::hand_to_client(Exchange& exchange) {
    exchange.place = Place::gone;
    exchange.has_arrived = true;
    exchange.waiting->last_step_ =
        world_.record_because(exchange.replied, *exchange.link->client_node,
                              exchange.address.subject, std::bit_cast<Arrived>(exchange.as_sent));
}

void Network::finish(Exchange& exchange) {
    exchange.waiting = nullptr;
    exchange.was_let_go = true;
    exchange.link->current = nullptr;
    let_go(exchange);
}

void Network::put(Exchange& exchange, Place place) {
    exchange.place = place;
    let_go(exchange);
}

void Network::let_go(Exchange& exchange) {
    if (!exchange.was_let_go) return;
    if (exchange.place != Place::gone && exchange.place != Place::with_client) return;
    ++exchange.id.generation;
    if (series_of(exchange.address.subject) != node_series) --about_subjects_;
    exchange.next_free = std::exchange(free_, &exchange);
}

const Network::Latencies& Network::latencies_of(Subject subject) {
    RecentLatencies& recent = recent_[static_cast<std::uint32_t>(subject) * 0x9e37'79b1 >> 26];
    if (recent.subject != subject) find_latencies(recent, subject);
    return recent.latencies;
}

void Network::find_latencies(RecentLatencies& recent, Subject subject) const {
    const SubjectKey key = world_.key_of(subject);
    recent = {subject,
              {world_.choices().source(Label{"latency.request"}, key),
               world_.choices().source(Label{"latency.reply"}, key)}};
}

void Network::draw_anew() {
    for (RecentLatencies& each : recent_) each.subject = Subject::none;
    for (const auto& each : exchanges_) each->latencies = latencies_of(each->address.subject);
}

inline Duration Network::latency(const Choices::Source& source, const Address& address) const {
    return configuration_.latency.sample(source.bits(address.operation, address.occurrence));
}

Duration Network::round_trip(const Address& address) {
    const Latencies& latencies = latencies_of(address.subject);
    return latency(latencies.request, address) + latency(latencies.reply, address);
}

Turn Network::turn_of(ExchangeId id, Direction direction) const {
    const bool is_request = direction == Direction::request;
    if (!is_current(id) || at(id).place != (is_request ? Place::to_server : Place::to_client))
        return {.order = Turn::Order::moot};
    return turn_of(at(id).connection, at(id).session, direction);
}

Turn Network::turn_of(std::uint32_t connection, SessionNumber session, Direction direction) const {
    return {Turn::Order::free, connections_[connection]->client,
            std::uint64_t{session} * 2 + static_cast<std::uint64_t>(direction)};
}

}  // namespace redeliver::sim
