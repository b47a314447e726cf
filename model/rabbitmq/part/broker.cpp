#include "model/rabbitmq/part/broker.h"

#include <algorithm>
#include <utility>

namespace redeliver::model::rabbitmq {

using queue::Happening;

namespace {

// The events of `Node` carry only a message's body. To identify the message in them, its
// sim::Subject is stored as a prefix of the body.

std::string labelled(sim::Subject about, const std::string& body) {
    return std::to_string(static_cast<std::uint64_t>(about)) + ' ' + body;
}

sim::Subject label_of(const std::string& body) {
    return static_cast<sim::Subject>(std::stoull(body));
}

std::string without_label(const std::string& body) { return body.substr(body.find(' ') + 1); }

std::string cause_of_death(DeathReason reason) {
    switch (reason) {
    case DeathReason::rejected: return "a consumer has rejected it";
    case DeathReason::expired: return "its TTL has ended";
    case DeathReason::maxlen: return "its queue is full";
    case DeathReason::delivery_limit: return "it has exceeded the delivery limit";
    }
    return {};
}

}  // namespace

const PartInfo& rabbitmq_part() {
    static const PartInfo info{.name = "RabbitMQ", .steps = queue::queue_steps()};
    return info;
}

SimulatedNode::SimulatedNode(const queue::Host& host, const Definitions& definitions)
    : Server(host.world) {
    for (const auto& each : definitions.exchanges)
        core_.exchanges().declare(each.name, each.settings);
    for (const auto& each : definitions.queues) {
        core_.declare_queue(each.name, each.settings);
        if (each.holds_dead_letters) dead_letter_queues_.insert(each.name);
    }
    for (const auto& each : definitions.bindings) core_.bind(each.exchange, each.queue, each.key);
    add_node(host, "rabbitmq");
}

void SimulatedNode::advance() {
    core_.advance(wall_now());
    for (const Notice& notice : core_.take_notices())
        close(notice.channel, "406, an acknowledgement has missed consumer_timeout");
    std::vector<ChannelId> silent;
    for (const auto& [channel, peer] : peers_)
        if (peer.last_heard + heartbeat_timeout <= wall_now()) silent.push_back(channel);
    for (const ChannelId channel : silent) close(channel, "it has missed its heartbeats");
    push_messages();
    record_events(node());
}

void SimulatedNode::push_messages() {
    for (const auto& [name, queue] : core_.queues())
        while (const auto consumer = core_.next_consumer(name)) {
            Peer& peer = peers_.at(core_.consumers().at(*consumer).channel);
            const std::optional<Delivery> delivery = core_.deliver(*consumer);
            if (!delivery) break;
            const std::string& body = delivery->message.body;
            peer.outgoing.push_back({label_of(body), without_label(body), delivery->tag,
                                     delivery->earlier_deliveries + 1});
        }
}

std::optional<sim::WallTime> SimulatedNode::next_deadline() const {
    std::optional<sim::WallTime> next = core_.next_deadline();
    for (const auto& [channel, peer] : peers_)
        next = std::min(next.value_or(sim::WallTime::max()), peer.last_heard + heartbeat_timeout);
    return next;
}

void SimulatedNode::on_request(sim::ExchangeId exchange) {
    if (const auto peer = peers_.find(world().network().session_of(exchange)); peer != peers_.end())
        peer->second.last_heard = wall_now();
    Server::on_request(exchange);
}

void SimulatedNode::on_disconnect(sim::SessionNumber session) {
    close(session, "its connection is gone");
    settle();
}

void SimulatedNode::on_restart() {
    core_.restart();
    record_events(node(), "the broker has restarted");
    settle();
}

void SimulatedNode::close(ChannelId channel, std::string_view why) {
    const auto peer = peers_.extract(channel);
    if (peer.empty()) return;
    const sim::NodeId client = peer.mapped().node;
    record<Happening::disconnected>(client, sim::subject_of(client), {"channel.close", {}, why});
    core_.close_channel(channel);
    record_events(node());
}

Routed SimulatedNode::publish(sim::NodeId sender, sim::Subject about, Message message) {
    message.body = labelled(about, message.body);
    const Routed routed = core_.publish(message);
    record_events(sender);
    return routed;
}

void SimulatedNode::record_events(sim::NodeId client, std::string_view why_requeued) {
    using Kind = Event::Kind;
    // A dead letter is recorded as entering its new queue before it leaves the old one, so that it
    // never appears to be lost. `dead` is the move that is still to be recorded.
    const Event* dead = nullptr;
    const auto finish_move = [&] {
        if (dead == nullptr) return;
        record<Happening::moved>(node(), label_of(dead->body), {"dead letter", dead->queue});
        dead = nullptr;
    };
    const auto events = core_.take_events();
    for (const Event& event : events) {
        if (event.kind != Kind::enqueued) finish_move();
        const sim::Subject message = label_of(event.body);
        const auto words = [&](std::string_view verb, std::string_view why = {}) {
            return Words{verb, event.queue, why, event.deliveries};
        };
        const auto peer = peers_.find(event.channel);
        const sim::NodeId consumer = peer == peers_.end() ? node() : peer->second.node;
        switch (event.kind) {
        case Kind::enqueued:
            if (dead_letter_queues_.contains(event.queue))
                record<Happening::dead_lettered>(
                    dead != nullptr ? node() : client, message,
                    words("dead letter", dead != nullptr ? cause_of_death(dead->reason)
                                                         : "a client publishes it there"));
            else
                record<Happening::published>(
                    dead != nullptr ? node() : client, message,
                    words(dead != nullptr ? "dead letter" : "basic.publish"));
            break;
        case Kind::unroutable:
            record<Happening::unroutable>(client, message,
                                          words("basic.publish", "the broker does not keep it"));
            break;
        case Kind::delivered:
            record<Happening::delivered>(consumer, message, words("basic.deliver"));
            break;
        case Kind::acknowledged:
            record<Happening::settled>(consumer, message,
                                       peer != peers_.end() && peer->second.is_auto_ack
                                           ? words("auto-ack", "it is delivered with auto-ack")
                                           : words("basic.ack", "a basic.ack covers it"));
            break;
        case Kind::requeued:
            record<Happening::requeued>(client, message, words("requeue", why_requeued));
            break;
        case Kind::dead_lettered: dead = &event; break;
        case Kind::dropped:
            record<Happening::dropped>(node(), message,
                                       words("drop", cause_of_death(event.reason) +
                                                         ", and no dead-letter queue takes it"));
            break;
        case Kind::purged:
            record<Happening::dropped>(node(), message, words("drop", "its queue is deleted"));
            break;
        case Kind::lost_in_restart:
            record<Happening::dropped>(node(), message, words("drop", "it was not on disk"));
            break;
        }
    }
    finish_move();
}

void SimulatedNode::tables(std::vector<Table>& all) const {
    for (const auto& [name, queue] : core_.queues()) {
        Table table{"queue " + name,
                    {{"id"}, {"message", Column::Shows::message}, {"consumer"}, {"deliveries"}},
                    {},
                    "rabbitmq"};
        for (const auto& [number, entry] : queue.messages.entries()) {
            const auto peer = entry.lease ? peers_.find(entry.lease->holder) : peers_.end();
            table.rows.push_back(
                {std::to_string(entry.payload.id),
                 world().text(label_of(entry.payload.message.body)),
                 peer == peers_.end() ? "" : world().node(peer->second.node).spec.name,
                 std::to_string(entry.deliveries)});
        }
        all.push_back(std::move(table));
    }
}

std::optional<Backlog> SimulatedNode::backlog() const {
    Backlog backlog{.next_deadline = instant_of(core_.next_deadline())};
    for (const auto& [name, queue] : core_.queues()) {
        if (dead_letter_queues_.contains(name)) continue;
        backlog.unread += queue.messages.ready().size();
        backlog.unacknowledged += queue.messages.leased();
    }
    for (const auto& [channel, peer] : peers_)
        if (peer.is_auto_ack) backlog.unread += peer.outgoing.size();
    return backlog;
}

}  // namespace redeliver::model::rabbitmq
