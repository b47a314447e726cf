#pragma once

#include "model/rabbitmq/part/channel.h"
#include "scenarios/own/queue_host.h"

namespace redeliver {

namespace rabbitmq = model::rabbitmq;

/// A RabbitMQ node for a System. A system has one at most.
///
/// ```cpp
/// redeliver::RabbitMq rabbit{*this, {.queues = {{.name = "orders"}}}};
///
/// auto channel = rabbit.channel();  // In an actor.
/// channel.consume({.queue = "orders", .prefetch = 10});
/// while (const auto order = channel.next()) {
///     charge(order->body);
///     channel.ack(*order);
/// }
/// ```
class RabbitMq final : public rabbitmq::SimulatedNode {
public:
    RabbitMq(System& system, const rabbitmq::Definitions& definitions)
        : SimulatedNode(own::queue_host(system), definitions) {}

    /// Opens a channel on a new connection for the calling actor.
    rabbitmq::Channel channel() { return rabbitmq::Channel(*this); }
};

}  // namespace redeliver
