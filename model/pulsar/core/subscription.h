#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/queue/core/leased_queue.h"
#include "sim/names.h"

/// A model of an Apache Pulsar subscription. Every rule follows Pulsar's documentation. None was
/// compared with a real broker.
namespace redeliver::model::pulsar {

using queue::MessageNumber;
using ConsumerId = std::uint64_t;

enum class SubscriptionType : std::uint8_t {
    exclusive,  ///< One consumer. The broker refuses a second one.
    failover,   ///< The consumer that has been connected longest gets every message.
    shared,     ///< Any consumer gets any message.
    key_shared  ///< The messages of one key go to one consumer at a time.
};

/// Whether the type is shared or key-shared. Only these two have delayed delivery, a redelivery
/// count, and redelivery of single messages. Only exclusive and failover subscriptions have
/// cumulative acknowledgement.
constexpr bool is_shared(SubscriptionType type) {
    return type == SubscriptionType::shared || type == SubscriptionType::key_shared;
}

/// `activeConsumerFailoverDelayTimeMillis`: how long a failover subscription waits before it serves
/// a consumer that has become the active one.
inline constexpr std::chrono::seconds failover_delay{1};

struct StoredMessage {
    sim::Subject about = sim::Subject::none;
    std::string key = {};
    std::string body = {};
};

/// The unacknowledged messages of one subscription, and its consumers.
class Subscription {
public:
    using Messages = queue::LeasedQueue<StoredMessage>;
    /// The messages that a call has affected.
    using Affected = std::vector<sim::Subject>;

    explicit Subscription(SubscriptionType type) : type_(type) {}

    SubscriptionType type() const { return type_; }
    const Messages& messages() const { return messages_; }
    /// Returns how often consumers have asked for this message again. The count lives only in the
    /// broker's memory, and only shared and key-shared subscriptions have it.
    std::uint32_t redelivery_count(MessageNumber number) const;

    void add(StoredMessage message, sim::WallTime now, sim::WallTime deliver_at);
    void advance(sim::WallTime now);
    std::optional<sim::WallTime> next_deadline() const;

    /// Returns false if the subscription is exclusive and has a consumer already.
    bool connect(ConsumerId consumer, sim::WallTime now);
    /// Releases the consumer's unacknowledged messages, without raising their redelivery counts.
    Affected disconnect(ConsumerId consumer, sim::WallTime now);
    /// Drops the redelivery counts if no consumer is left. Returns the messages that had one.
    Affected forget_counts_if_idle();

    /// Leases at most `permits` messages to the consumer, oldest first.
    std::vector<MessageNumber> dispatch(ConsumerId consumer, std::size_t permits);
    /// Removes the messages from `first` to `last`, whichever consumer holds them.
    Affected acknowledge(MessageNumber first, MessageNumber last);
    /// Releases this message if the consumer holds it. On an exclusive or failover subscription, it
    /// releases all messages that the consumer holds.
    Affected redeliver(ConsumerId consumer, MessageNumber number, sim::WallTime now);

private:
    bool may_take(ConsumerId consumer, const StoredMessage& message) const;
    void activate_first_consumer(sim::WallTime now);
    Affected release_all(ConsumerId consumer, sim::WallTime now);

    SubscriptionType type_;
    Messages messages_;
    /// The connected consumers, in the order in which they connected.
    std::vector<ConsumerId> consumers_;
    std::optional<sim::WallTime> failover_ends_;
    std::map<MessageNumber, std::uint32_t> redelivery_counts_;
};

}  // namespace redeliver::model::pulsar
