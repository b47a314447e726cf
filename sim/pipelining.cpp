// Several requests in flight on one connection. Such a request does not occupy
// `Connection::current`, so the common path of ordinary requests does not enter this code.

#include <algorithm>

#include "sim/network.h"
#include "sim/world.h"

namespace redeliver::sim {

void Network::send(Process& self, ExchangeId id, Duration timeout) {
    constexpr Duration for_ever = Duration::max() / 2;
    Exchange& exchange = at(id);
    exchange.is_pipelined = true;
    exchange.link->current = nullptr;
    exchange.link->pipelined.push_back(&exchange);
    exchange.sent = world_.record(*self.actor_, exchange.address.subject, exchange.as_sent);
    exchange.waits_until = world_.now() + std::clamp(timeout, Duration{}, for_ever);
    put_request_on_wire(exchange);
    self.is_doing_ = false;
}

bool Network::is_decided(ExchangeId id) const {
    const Exchange& exchange = at(id);
    return !is_current(id) || exchange.has_arrived || exchange.was_reset ||
           world_.now() >= exchange.waits_until;
}

Fate Network::collect(Process& self, ExchangeId id) {
    if (self.is_refused() || !is_current(id) || at(id).was_let_go) return Fate::lost;
    Exchange& exchange = at(id);
    ensure(exchange.waiting == nullptr, "only one process waits for a request");
    self.doing_ = exchange.address;
    self.is_doing_ = true;
    self.doing_phase_ = CutAt::in_flight;
    if (!is_decided(id)) {
        begin_waiting(self, exchange, exchange.waits_until - world_.now());
        schedule_deadline(exchange);
        self.park();
    } else if (exchange.has_arrived) {
        world_.set_cause(exchange.arrived);
    }
    return conclude_at_risk(self, exchange);
}

void Network::abandon(ExchangeId id) {
    if (!is_current(id) || at(id).was_let_go) return;
    world_.loop().agenda().cancel(at(id).deadline);
    finish_any(at(id));
}

void Network::finish_any(Exchange& exchange) {
    if (!exchange.is_pipelined) return finish(exchange);
    std::erase(exchange.link->pipelined, &exchange);
    exchange.waiting = nullptr;
    exchange.was_let_go = true;
    let_go(exchange);
}

/// Handles a reply that no process is waiting for. Keeps it if its pipelined request can still be
/// collected, and discards it otherwise.
void Network::keep_reply(Exchange& exchange) {
    if (!exchange.is_pipelined || exchange.was_let_go || exchange.was_reset ||
        world_.now() > exchange.waits_until)
        return put(exchange, Place::gone);
    exchange.place = Place::gone;
    exchange.has_arrived = true;
    exchange.arrived =
        world_.record_because(exchange.replied, *exchange.link->client_node,
                              exchange.address.subject, std::bit_cast<Arrived>(exchange.as_sent));
}

/// Marks the unanswered pipelined requests as lost, because the client's end has closed.
void Network::lose_pipelined(Connection& connection, StepNumber because) {
    for (Exchange* const exchange : connection.pipelined) {
        if (exchange->has_arrived || exchange->was_reset) continue;
        exchange->was_reset = true;
        if (exchange->trouble == no_step) exchange->trouble = because;
        if (exchange->place == Place::to_client) put(*exchange, Place::gone);
        if (exchange->waiting != nullptr) world_.signal(*exchange->waiting);
    }
}

}  // namespace redeliver::sim
