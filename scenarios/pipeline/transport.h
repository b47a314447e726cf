#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/pipeline/dead_letters.h"
#include "scenarios/pipeline/design.h"

namespace redeliver {
class Redis;
}

/// A common interface for publishing and consuming on each of the six brokers.
namespace redeliver::pipeline {

/// The message body for an item: `child 2` for a child of a fan-out, or nothing for a whole
/// message. `item_in` parses it.
std::string body_of(Item item);
Item item_in(MessageId message, std::string_view body);

struct Outgoing {
    std::size_t queue = 0;  ///< An index in Design::queues.
    MessageId message = MessageId::none;
    std::string body = {};
    /// The ordering key, and the same as a number for RocketMQ.
    std::string key = {};
    std::uint32_t sharding_key = 0;
    Duration after{};
    /// If false, a Kafka producer only puts the record into its buffer.
    bool waits = true;
    /// For an SQS FIFO queue. If it is empty, the message and the body decide what is a duplicate.
    std::string deduplication_id = {};
};

/// Publishes messages to the broker. The threads of one handler process share one Publisher.
class Publisher {
public:
    virtual ~Publisher() = default;
    /// Returns false if the publish failed or timed out, although the broker may still have stored
    /// the message. If the design does not wait for confirmations, true does not mean that the
    /// message is stored.
    virtual bool publish(const Outgoing& sent) = 0;
};

/// One thread's subscription to a queue. Its methods identify a message by its position in the last
/// fetched batch.
class Consumer {
public:
    virtual ~Consumer() = default;

    /// Waits for messages, and appends them to `batch`. May return without any.
    virtual void fetch(std::vector<Item>& batch) = 0;
    virtual std::string body(std::size_t position) const = 0;
    virtual void ack(std::span<const std::size_t> positions) = 0;
    virtual void nack(std::size_t position) = 0;
    /// The number of this delivery attempt, from 1. On Redis, it can be 0 if the server does not
    /// answer or the entry is no longer pending.
    virtual std::uint32_t attempt(std::size_t position) = 0;
    /// On Kafka and SQS, returns the unhandled messages, starting at position `first`, to the
    /// broker. Does nothing on other brokers. On Redis, the messages stay pending until they are
    /// claimed.
    virtual void give_back(std::size_t /*first*/) {}
    /// Requests redelivery of all `size` messages of the batch, because the one at `failed` failed.
    /// On Kafka, if that was its last attempt, it is dead-lettered and only the later messages are
    /// redelivered.
    virtual void fail_batch(std::size_t /*failed*/, std::size_t size) {
        for (std::size_t each = 0; each < size; ++each) nack(each);
    }
    /// On SQS and Redis, restarts the timeout of a message. A background thread calls it while the
    /// handler works.
    virtual void extend(std::size_t /*position*/) {}
    /// Stops consuming for this long.
    virtual void pause(Duration time) { System::sleep_for(time); }
    /// Leaves the consumer group, if that takes more than closing the connection.
    virtual void close() {}
};

class Transport {
public:
    virtual ~Transport() = default;

    // Each of these two creates a client that belongs to the calling process.
    virtual std::unique_ptr<Publisher> publisher() = 0;
    virtual std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string& name) = 0;
    /// On Kafka, grows the queue to `total` partitions, and blocks until that has succeeded.
    virtual void add_partitions(const Queue& /*queue*/, std::uint32_t /*total*/) {}
    /// How long a message may make no progress because of this broker, such as the time that it
    /// takes to notice a dead consumer. Zero for Redis and SQS. The queues' timeouts and the
    /// producers' timeouts do not count.
    virtual Duration longest_wait() const { return {}; }

    /// The consumer group that gave up on each dead-lettered message. Redis and Kafka have no
    /// dead-lettering of their own, so their consumers write the dead letter, and add it here
    /// first.
    DeadLetterOwners dead_letter_owners;
};

/// Adds the broker's nodes to the system. `redis` must exist if it is the broker.
std::unique_ptr<Transport> make_transport(System& system, const Design& design, Redis* redis);
std::unique_ptr<Transport> make_kafka_transport(System& system, const Design& design);
std::unique_ptr<Transport> make_redis_transport(System& system, const Design& design, Redis& redis);

}  // namespace redeliver::pipeline
