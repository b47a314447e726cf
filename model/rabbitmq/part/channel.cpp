#include "model/rabbitmq/part/channel.h"

#include <deque>
#include <utility>

namespace redeliver::model::rabbitmq {

using queue::Caller;
using queue::calling_process;
using queue::Happening;
using queue::Reply;

struct Channel::State {
    SimulatedNode& broker;
    sim::ConnectionId connection;
    bool is_open = false;
    /// Delivered messages that wait for `next`, each with the number of the step at which it
    /// arrived.
    std::deque<std::pair<Received, sim::StepNumber>> pushed = {};
    sim::Process* waiting = nullptr;

    void wake() {
        if (waiting != nullptr) broker.world().signal(*std::exchange(waiting, nullptr));
    }
};

Channel::Channel(SimulatedNode& broker)
    : state_(std::make_shared<State>(State{broker, broker.connect()})) {
    const auto open = [&broker](const Caller& caller) {
        broker.peers_[caller.session] = {caller.node, broker.wall_now()};
        return Reply{};
    };
    state_->is_open =
        await(broker.send({.connection = state_->connection, .operation = broker.open_}, {open}))
            .is_ok;
    if (state_->is_open)
        calling_process().spawn([copy = *this](sim::Process&) mutable { copy.read_socket(); });
}

bool Channel::is_open() const { return state_->is_open; }

queue::Ticket Channel::send(sim::OperationKind operation, sim::Subject about, Method method,
                            sim::Duration wait) {
    SimulatedNode& broker = state_->broker;
    const auto execute = [&broker, method = std::move(method)](const Caller& caller) {
        try {
            if (broker.peers_.contains(caller.session)) return method(broker, caller);
        } catch (const Refusal& refusal) {
            broker.close(caller.session,
                         std::to_string(static_cast<int>(refusal.code)) + ", " + refusal.what());
        }
        return Reply{.is_ok = false};
    };
    return broker.send({.connection = state_->connection,
                        .operation = operation,
                        .subject = about,
                        .continuity = sim::Continuity::same_session},
                       {execute, wait});
}

Reply Channel::await(queue::Ticket ticket) {
    auto outcome = ticket.await(calling_process());
    if (outcome.arrived() && outcome->is_ok) return std::move(outcome.value());
    state_->is_open = false;
    state_->wake();
    return {.is_ok = false};
}

void Channel::read_socket() {
    calling_process().set_background(true);
    const auto take = [](SimulatedNode& broker, const Caller& caller) {
        return Reply{.messages = std::exchange(broker.peers_.at(caller.session).outgoing, {})};
    };
    // Also stop when this thread has the only copy of the channel, because the actor dropped its
    // own.
    while (is_open() && state_.use_count() > 1) {
        Reply reply =
            await(send(state_->broker.deliver_, sim::Subject::none, take, heartbeat_timeout / 2));
        for (Received& each : reply.messages)
            state_->pushed.emplace_back(std::move(each), state_->broker.world().cause());
        if (!reply.messages.empty()) state_->wake();
    }
    if (!is_open()) return;
    send(state_->broker.close_, sim::Subject::none,
         [](SimulatedNode& broker, const Caller& caller) {
             broker.close(caller.session, "the client no longer needs it");
             return Reply{};
         });
}

bool Channel::bind(const Definitions::Binding& binding) {
    const auto method = [binding](SimulatedNode& broker, const Caller&) {
        broker.core_.bind(binding.exchange, binding.queue, binding.key);
        return Reply{};
    };
    return is_open() && await(send(state_->broker.bind_, sim::Subject::none, method)).is_ok;
}

Published Channel::publish(sim::Subject about, Message message, const Publish& how) {
    if (!is_open()) return Published::failed;
    const auto method = [about, message = std::move(message), how](SimulatedNode& broker,
                                                                   const Caller& caller) {
        const Routed routed = broker.publish(caller.node, about, message);
        Published result = routed.is_refused ? Published::failed : Published::sent;
        if (routed.queues == 0 && how.is_mandatory) result = Published::returned;
        return Reply{.code = static_cast<std::uint32_t>(result)};
    };
    queue::Ticket ticket = send(state_->broker.publish_, about, method);
    if (how.confirms) {
        const Reply reply = await(std::move(ticket));
        const auto result = reply.is_ok ? static_cast<Published>(reply.code) : Published::failed;
        if (result != Published::sent) return result;
    }
    if (const sim::Process& self = calling_process(); !self.is_dying())
        state_->broker.record<Happening::accepted>(
            self.node(), about,
            {"sent", {}, how.confirms ? "the broker has confirmed it" : "it asks for no confirm"});
    return Published::sent;
}

bool Channel::consume(const Consume& how) {
    const auto method = [how](SimulatedNode& broker, const Caller& caller) {
        broker.core_.set_prefetch(caller.session, how.prefetch);
        broker.core_.consume(
            {.channel = caller.session, .queue = how.queue, .is_auto_ack = how.is_auto_ack});
        broker.peers_.at(caller.session).is_auto_ack = how.is_auto_ack;
        return Reply{};
    };
    return is_open() && await(send(state_->broker.consume_, sim::Subject::none, method)).is_ok;
}

std::optional<Received> Channel::next() {
    sim::Process& self = calling_process();
    while (is_open() && state_->pushed.empty() && !self.is_dying()) {
        state_->waiting = &self;
        self.wait_until_signalled();
    }
    if (!is_open() || state_->pushed.empty()) return {};
    auto [message, arrival] = std::move(state_->pushed.front());
    state_->pushed.pop_front();
    self.world().set_cause(arrival);
    return std::move(message);
}

bool Channel::ack(const Received& message, Covers covers) {
    return settle(message, Settlement::ack, covers);
}

bool Channel::nack(const Received& message, Settlement how, Covers covers) {
    return settle(message, how, covers);
}

bool Channel::settle(const Received& message, Settlement how, Covers covers) {
    SimulatedNode& node = state_->broker;
    const bool is_ack = how == Settlement::ack;
    if (!is_open()) {
        if (const sim::Process& self = calling_process(); is_ack && !self.is_dying())
            node.record<Happening::late_acknowledgement>(
                self.node(), message.message, {"basic.ack", {}, "its channel is closed"});
        return false;
    }
    const auto method = [tag = message.tag, how, covers](SimulatedNode& broker,
                                                         const Caller& caller) {
        broker.core_.settle(caller.session, tag, covers == Covers::multiple, how);
        broker.record_events(caller.node, "a basic.nack requeues it");
        return Reply{};
    };
    send(is_ack ? node.ack_ : node.nack_, message.message, method);
    return true;
}

}  // namespace redeliver::model::rabbitmq
