#include "model/queue/part/server.h"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

namespace redeliver::model::queue {

namespace {

constexpr sim::Duration request_timeout = std::chrono::seconds{1};

}  // namespace

sim::Process& calling_process() {
    sim::Process* const self = sim::Process::current();
    if (self == nullptr) throw std::logic_error("only an actor can use the client of a broker");
    return *self;
}

void Server::add_node(const Host& host, std::string name) {
    node_ = host.add_node(*this, {.name = std::move(name), .service = this});
}

std::optional<sim::Instant> Server::instant_of(std::optional<sim::WallTime> time) const {
    if (!time) return {};
    return world_.instant_of(node_, *time);
}

sim::ConnectionId Server::connect() const {
    return world_.network().connect(calling_process().node(), node_);
}

Ticket Server::send(sim::RequestTo to, Request request) {
    to.timeout = request.wait + request_timeout;
    return sim::send(calling_process(), exchanges_, to, std::move(request));
}

StepFields Server::fields_of(const Words& words) {
    ++changes_;
    return {.verb = world_.intern(words.verb),
            .queue = world_.intern(words.queue),
            .why = world_.intern(words.why),
            .server = static_cast<std::uint32_t>(node_),
            .deliveries = words.deliveries};
}

void Server::on_request(sim::ExchangeId exchange) {
    const sim::Network& network = world_.network();
    Request request = std::move(exchanges_[exchange].request);
    const sim::Instant ends = world_.now() + request.wait;
    Poll poll{exchange,
              {network.client_of(exchange), network.session_of(exchange)},
              std::move(request),
              ends};
    advance();
    if (!serve(poll)) polls_.push_back(std::move(poll));
    settle();
}

bool Server::serve(const Poll& poll) {
    Reply reply = poll.request.execute(poll.caller);
    if (reply.is_ok && reply.messages.empty() && world_.now() < poll.ends) return false;
    if (!world_.network().is_owed(poll.exchange)) return true;
    // `content` is a hash of the reply. Empty polls with the same result code have the same hash,
    // so that the fault search can recognize idle polling.
    std::uint64_t content = 2ULL * reply.code + (reply.is_ok ? 0 : 1);
    for (const Received& each : reply.messages)
        content = sim::mix(sim::mix(content, each.tag), each.deliveries);
    exchanges_[poll.exchange].reply = std::move(reply);
    world_.network().reply(poll.exchange, content);
    return true;
}

void Server::settle() {
    advance();
    // The oldest poll is served first.
    for (Poll& poll : std::exchange(polls_, {}))
        if (world_.network().is_owed(poll.exchange) && !serve(poll))
            polls_.push_back(std::move(poll));
    std::optional<sim::Instant> next = instant_of(next_deadline());
    for (const Poll& poll : polls_) next = std::min(next.value_or(poll.ends), poll.ends);
    world_.set_timer(node_, next);
}

}  // namespace redeliver::model::queue
