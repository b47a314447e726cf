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

/// The same few calls on each of the six brokers.
namespace redeliver::pipeline {

/// The body of a child says which one it is. A whole message has `usual`.
std::string body_of(Item item, std::string usual = {});
Item item_in(MessageId message, std::string_view body);

/// The processes of one node share it.
class Publisher {
public:
    virtual ~Publisher() = default;
    /// Returns false if the broker has not confirmed the message. It may have it all the same.
    virtual bool publish(const Step& step, Item item, std::uint32_t key) = 0;
};

/// One thread's subscription. A message is named by its position in the last batch.
class Consumer {
public:
    virtual ~Consumer() = default;

    /// Blocks for a while, and fills `batch`, which may stay empty.
    virtual void fetch(std::vector<Item>& batch) = 0;
    virtual void ack(std::span<const std::size_t> positions) = 0;
    virtual void nack(std::size_t position) = 0;
    /// Which attempt at the message this is, from 1. 0 if the broker does not answer.
    virtual std::uint32_t attempt(std::size_t position) = 0;
    /// The handler will not look at the messages from this position on.
    virtual void give_back(std::size_t /*first*/) {}
    /// Asks for all `size` messages again, because the one at `failed` has failed.
    virtual void fail_batch(std::size_t /*failed*/, std::size_t size) {
        for (std::size_t each = 0; each < size; ++each) nack(each);
    }
    /// Restarts the timeout of a message. Another process calls it, while the handler works.
    virtual void extend(std::size_t /*position*/) {}
    /// Takes no message for this time.
    virtual void pause(Duration time) { System::sleep_for(time); }
    /// Leaves the group, if that takes more than closing the connection.
    virtual void close() {}
};

class Transport {
public:
    virtual ~Transport() = default;

    // These two are for the process that calls them.
    virtual std::unique_ptr<Publisher> publisher() = 0;
    virtual std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string& name) = 0;
    /// Blocks until the queue has so many partitions.
    virtual void add_partitions(const Queue& /*queue*/, std::uint32_t /*total*/) {}
    /// The longest timer of the broker or its clients, apart from the queues' timeouts.
    virtual Duration longest_wait() const { return {}; }

    /// On Redis and Kafka, consumers make the dead letters, and note each here first.
    DeadLetterOwners dead_letter_owners;
};

/// Adds the broker's nodes to the system. `redis` must exist if it is the broker.
std::unique_ptr<Transport> make_transport(System& system, const Design& design, Redis* redis);
std::unique_ptr<Transport> make_kafka_transport(System& system, const Design& design);
std::unique_ptr<Transport> make_redis_transport(System& system, const Design& design, Redis& redis);

}  // namespace redeliver::pipeline
