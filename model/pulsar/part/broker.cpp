#include "model/pulsar/part/broker.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace redeliver::model::pulsar {

using queue::Happening;

const PartInfo& pulsar_part() {
    static const PartInfo info{.name = "Pulsar", .steps = queue::queue_steps()};
    return info;
}

SimulatedBroker::SimulatedBroker(const queue::Host& host,
                                 const std::vector<SubscriptionOptions>& subscriptions)
    : Server(host.world) {
    for (const SubscriptionOptions& each : subscriptions) {
        const std::string path = path_of(each.topic, each.name);
        if (!subscriptions_.emplace(path, NamedSubscription{each, Subscription(each.type)}).second)
            throw std::logic_error("Pulsar's options list the subscription '" + path +
                                   "' twice; remove one");
    }
    add_node(host, "pulsar");
}

void SimulatedBroker::advance() {
    for (auto& [path, subscription] : subscriptions_) subscription.core.advance(wall_now());
    std::vector<ConsumerId> silent;
    for (const auto& [consumer, peer] : peers_)
        if (peer.last_heard + keep_alive_timeout <= wall_now()) silent.push_back(consumer);
    for (const ConsumerId consumer : silent) close(consumer, "it has missed its keep-alive");
}

std::optional<sim::WallTime> SimulatedBroker::next_deadline() const {
    std::optional<sim::WallTime> next;
    const auto consider = [&](sim::WallTime time) { next = std::min(next.value_or(time), time); };
    for (const auto& [path, subscription] : subscriptions_)
        if (const auto due = subscription.core.next_deadline()) consider(*due);
    for (const auto& [consumer, peer] : peers_) consider(peer.last_heard + keep_alive_timeout);
    return next;
}

void SimulatedBroker::on_request(sim::ExchangeId exchange) {
    if (const auto peer = peers_.find(world().network().session_of(exchange)); peer != peers_.end())
        peer->second.last_heard = wall_now();
    Server::on_request(exchange);
}

void SimulatedBroker::on_disconnect(sim::SessionNumber session) {
    close(session, "its connection is gone");
    settle();
}

void SimulatedBroker::on_restart() {
    while (!peers_.empty()) close(peers_.begin()->first, "the broker has restarted");
    settle();
}

void SimulatedBroker::publish(sim::NodeId sender, const std::string& topic,
                              const StoredMessage& message, sim::WallTime deliver_at) {
    bool is_kept = false;
    for (auto& [path, subscription] : subscriptions_) {
        if (subscription.options.topic != topic) continue;
        is_kept = true;
        subscription.core.add(message, wall_now(), deliver_at);
        if (subscription.options.holds_dead_letters)
            record<Happening::dead_lettered>(sender, message.about,
                                             {"Send", topic, "a client publishes it there"});
        else
            record<Happening::published>(sender, message.about, {"Send", path});
    }
    if (!is_kept)
        record<Happening::dropped>(sender, message.about,
                                   {"Send", topic, "the topic " + topic + " has no subscription"});
}

bool SimulatedBroker::subscribe(const queue::Caller& caller, const std::string& subscription) {
    close(caller.session, "it subscribes again");
    if (!subscriptions_.at(subscription).core.connect(caller.session, wall_now())) return false;
    peers_[caller.session] = {caller.node, subscription, wall_now()};
    record<Happening::subscribed>(caller.node, sim::subject_of(caller.node),
                                  {"Subscribe", subscription});
    return true;
}

queue::Reply SimulatedBroker::dispatch(ConsumerId consumer, std::size_t permits) {
    const Peer& peer = peers_.at(consumer);
    Subscription& subscription = subscription_of(peer);
    queue::Reply reply{.code = peer.epoch};
    for (const MessageNumber number : subscription.dispatch(consumer, permits)) {
        const StoredMessage& message = subscription.messages().entries().at(number).payload;
        const std::uint32_t count = subscription.redelivery_count(number);
        record<Happening::dispatched>(peer.node, message.about,
                                      {"Message", peer.subscription, {}, count});
        reply.messages.push_back({message.about, message.body, number, count + 1});
    }
    return reply;
}

void SimulatedBroker::acknowledge(ConsumerId consumer, const queue::Received& message,
                                  bool is_cumulative) {
    const Peer& peer = peers_.at(consumer);
    const Subscription::Affected removed =
        subscription_of(peer).acknowledge(is_cumulative ? 0 : message.tag, message.tag);
    for (const sim::Subject each : removed)
        record<Happening::settled>(
            peer.node, each,
            {"Ack", peer.subscription,
             each == message.message
                 ? "a consumer acknowledges it"
                 : "the cumulative Ack of " + world().text(message.message) + " covers it"});
    if (removed.empty())
        record<Happening::late_acknowledgement>(
            peer.node, message.message, {"Ack", peer.subscription, "it is acknowledged already"});
}

void SimulatedBroker::redeliver(ConsumerId consumer, MessageNumber number, std::string_view why) {
    Peer& peer = peers_.at(consumer);
    Subscription& subscription = subscription_of(peer);
    if (!is_shared(subscription.type())) {
        ++peer.epoch;
        why = "its consumer asks again for all that it has not acknowledged";
    }
    for (const sim::Subject each : subscription.redeliver(consumer, number, wall_now()))
        record<Happening::requeued>(peer.node, each, {"Redeliver", peer.subscription, why});
}

void SimulatedBroker::close(ConsumerId consumer, std::string_view why) {
    const auto closed = peers_.find(consumer);
    if (closed == peers_.end()) return;
    const Peer& peer = closed->second;
    Subscription& subscription = subscription_of(peer);
    record<Happening::consumer_closed>(peer.node, sim::subject_of(peer.node), {"close", {}, why});
    for (const sim::Subject each : subscription.disconnect(consumer, wall_now()))
        record<Happening::requeued>(node(), each,
                                    {"release", peer.subscription, "its consumer is gone"});
    for (const sim::Subject each : subscription.forget_counts_if_idle())
        record<Happening::count_forgotten>(
            node(), each, {"forget", peer.subscription, "its subscription has no consumer left"});
    // Erase the peer last. Reports call `tables` at every recorded step, and it looks up the peer
    // of each message that is still leased.
    peers_.erase(closed);
}

void SimulatedBroker::tables(std::vector<Table>& all) const {
    for (const auto& [path, subscription] : subscriptions_) {
        Table table{"subscription " + path,
                    {{"id"}, {"message", Column::Shows::message}, {"consumer"}, {"redeliveries"}},
                    {},
                    "pulsar"};
        for (const auto& [number, entry] : subscription.core.messages().entries())
            table.rows.push_back(
                {std::to_string(number), world().text(entry.payload.about),
                 entry.lease ? world().node(peers_.at(entry.lease->holder).node).spec.name : "",
                 std::to_string(subscription.core.redelivery_count(number))});
        all.push_back(std::move(table));
    }
}

std::optional<Backlog> SimulatedBroker::backlog() const {
    Backlog backlog;
    for (const auto& [path, subscription] : subscriptions_) {
        if (subscription.options.holds_dead_letters) continue;
        const Subscription::Messages& messages = subscription.core.messages();
        backlog.unacknowledged += messages.leased();
        backlog.unread += messages.entries().size() - messages.leased();
        backlog.next_deadline =
            std::max(backlog.next_deadline, instant_of(subscription.core.next_deadline()));
    }
    return backlog;
}

}  // namespace redeliver::model::pulsar
