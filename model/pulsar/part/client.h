#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "model/pulsar/part/broker.h"

namespace redeliver::model::pulsar {

/// With Pulsar, `Received::deliveries` is the redelivery count plus 1.
using queue::Received;

struct Message {
    std::string key = {};
    std::string body = {};
    /// The delivery delay, by the sender's clock. Exclusive and failover subscriptions ignore it.
    sim::Duration deliver_after = {};
};

/// A producer for one topic, owned by the actor that created it. It does not retry or deduplicate.
class Producer {
public:
    Producer(SimulatedBroker& broker, std::string topic);

    /// Sends the message and waits for the broker's receipt. Even if this returns false, the broker
    /// may have stored the message.
    bool send(sim::Subject about, Message message);

private:
    SimulatedBroker& broker_;
    std::string topic_;
    sim::ConnectionId connection_;
};

/// The defaults are those of the Java client.
struct ConsumerOptions {
    std::string topic;
    std::string subscription;
    /// How many messages the client fetches ahead. With 0, it fetches only during `receive`.
    std::size_t receiver_queue_size = 1000;
    /// The client asks for a redelivery if a message is not acknowledged this long after `receive`.
    /// 0 means no timeout.
    sim::Duration ack_timeout = {};
    sim::Duration negative_ack_delay = std::chrono::minutes{1};
    /// Once a message has this redelivery count, the client no longer asks for its redelivery.
    /// Instead, it publishes the message to the dead-letter topic and acknowledges it. 0 means no
    /// limit. Exclusive and failover subscriptions do not count redeliveries, so they never reach
    /// the limit.
    std::uint32_t max_redeliver_count = 0;
    /// deadLetterTopic. If empty, dead letters go to `TOPIC-SUBSCRIPTION-DLQ`.
    std::string dead_letter_topic = {};
};

/// A consumer, owned by the actor that created it. It works until that actor's node crashes. Copies
/// of the object share one consumer.
///
/// It subscribes in the background. After it has lost its connection or an exclusive subscription
/// has refused it, it retries every second. Its timers run in the client, so a crash loses them.
class Consumer {
public:
    /// Throws std::logic_error if there is no such subscription.
    Consumer(SimulatedBroker& broker, ConsumerOptions options);

    /// Blocks until there is a message. Only one process may call it.
    Received receive();
    /// Waits for the broker's receipt. Returns false if the consumer is disconnected or gets no
    /// reply.
    bool acknowledge(const Received& message);
    /// Acknowledges this message and all earlier ones, even those that were not processed. Throws
    /// std::logic_error on a shared or key-shared subscription.
    bool acknowledge_cumulative(const Received& message);
    /// Asks for a redelivery after `negative_ack_delay`. Later messages keep coming meanwhile.
    void negative_acknowledge(const Received& message);

private:
    struct State;
    std::shared_ptr<State> state_;
};

}  // namespace redeliver::model::pulsar
