#pragma once

#include <utility>

#include "sim/exchange.h"

namespace redeliver::sim {

/// A request that is in flight while its client does something else. A connection can have many.
/// They reach the server in the order in which they were sent, and their replies reach the client
/// in the order in which the server gave them. If `await` times out on one, or the connection
/// breaks, all that have no reply yet are lost. Destroying a ticket discards its reply.
template <class Request, class Reply>
class Ticket {
public:
    Ticket(Network& network, Exchanges<Request, Reply>& exchanges, ExchangeId id)
        : network_(&network), exchanges_(&exchanges), id_(id) {}
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    Ticket(Ticket&& other) noexcept
        : network_(other.network_),
          exchanges_(other.exchanges_),
          id_(std::exchange(other.id_, {})) {}
    Ticket& operator=(Ticket&& other) noexcept {
        std::swap(network_, other.network_);
        std::swap(exchanges_, other.exchanges_);
        std::swap(id_, other.id_);
        return *this;
    }
    ~Ticket() {
        if (Network::is_valid(id_)) network_->abandon(id_);
    }

    /// Whether `await` would return without waiting.
    bool is_ready() const { return !Network::is_valid(id_) || network_->is_decided(id_); }

    /// Blocks until the reply arrives, or the request is refused or lost. Call it only once, on the
    /// node that sent the request.
    Outcome<Reply> await(Process& self) {
        if (!Network::is_valid(id_)) return Outcome<Reply>(Fate::refused);
        const Fate fate = network_->collect(self, id_);
        const ExchangeId id = std::exchange(id_, {});
        if (fate != Fate::arrived) return Outcome<Reply>(fate);
        return Outcome<Reply>(std::in_place, std::move((*exchanges_)[id].reply));
    }

private:
    Network* network_;
    Exchanges<Request, Reply>* exchanges_;
    ExchangeId id_;
};

/// Sends a request without waiting for its reply. The timeout counts from now. This blocks only if
/// the server cannot be reached, or if a fault pauses the caller.
template <class Request, class Reply>
Ticket<Request, Reply> send(Process& self, Exchanges<Request, Reply>& exchanges,
                            const RequestTo& to, std::type_identity_t<Request> what) {
    Network& network = self.world().network();
    const ExchangeId id = network.begin(self, to);
    if (Network::is_valid(id)) {
        exchanges[id].request = std::move(what);
        network.send(self, id, to.timeout);
    }
    return {network, exchanges, id};
}

}  // namespace redeliver::sim
