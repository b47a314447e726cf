#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/pulsar/core/subscription.h"
#include "model/queue/part/server.h"

namespace redeliver::model::pulsar {

const PartInfo& pulsar_part();

/// The broker closes the connection of a consumer that has been silent for this long.
inline constexpr sim::Duration keep_alive_timeout = std::chrono::seconds{60};

/// A subscription that exists from the start. Topics need no declaration.
struct SubscriptionOptions {
    std::string topic;
    std::string name;
    SubscriptionType type = SubscriptionType::exclusive;
    /// If true, promises count a message that reaches this subscription as dead-lettered.
    bool holds_dead_letters = false;
};

/// Pulsar in a simulated trial, on a node called `pulsar`. A crash of that node loses its
/// connections and the redelivery counts. Messages and acknowledgements are in BookKeeper, and
/// survive. Topics have no retention: a message is dropped if its topic has no subscription.
class SimulatedBroker : public queue::Server {
public:
    /// Throws std::logic_error if a topic has two subscriptions with the same name.
    SimulatedBroker(const queue::Host& host, const std::vector<SubscriptionOptions>& subscriptions);

    const PartInfo& info() const final { return pulsar_part(); }
    void tables(std::vector<Table>& all) const final;
    std::optional<Backlog> backlog() const final;

private:
    friend class Consumer;
    friend class Producer;

    struct NamedSubscription {
        SubscriptionOptions options;
        Subscription core;
    };
    /// The broker's state for one connection. Each connection has one consumer, whose `ConsumerId`
    /// is the connection's session number.
    struct Peer {
        sim::NodeId node = sim::NodeId::none;
        /// The consumer's subscription, as a key of `subscriptions_`.
        std::string subscription;
        sim::WallTime last_heard{};
        /// Counts the consumer's requests to redeliver everything.
        std::uint32_t epoch = 0;
    };

    static std::string path_of(const std::string& topic, const std::string& subscription) {
        return topic + '/' + subscription;
    }
    Subscription& subscription_of(const Peer& peer) {
        return subscriptions_.at(peer.subscription).core;
    }

    void advance() final;
    std::optional<sim::WallTime> next_deadline() const final;
    void on_request(sim::ExchangeId exchange) final;
    void on_disconnect(sim::SessionNumber session) final;
    void on_restart() final;

    void publish(sim::NodeId sender, const std::string& topic, const StoredMessage& message,
                 sim::WallTime deliver_at);
    bool subscribe(const queue::Caller& caller, const std::string& subscription);
    // `dispatch`, `acknowledge` and `redeliver` require a connected consumer.
    queue::Reply dispatch(ConsumerId consumer, std::size_t permits);
    void acknowledge(ConsumerId consumer, const queue::Received& message, bool is_cumulative);
    /// `why` is the reason that reports print after "because".
    void redeliver(ConsumerId consumer, MessageNumber number, std::string_view why);
    void close(ConsumerId consumer, std::string_view why);

    std::map<std::string, NamedSubscription> subscriptions_;
    std::map<ConsumerId, Peer> peers_;
    sim::OperationKind send_ = world().operation("Send");
    sim::OperationKind subscribe_ = world().operation("Subscribe");
    sim::OperationKind flow_ = world().operation("Flow");
    sim::OperationKind ack_ = world().operation("Ack");
    sim::OperationKind redeliver_ = world().operation("Redeliver");
};

}  // namespace redeliver::model::pulsar
