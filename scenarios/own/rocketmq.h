#pragma once

#include <string>
#include <utility>

#include "model/rocketmq/part/broker.h"
#include "scenarios/own/queue_host.h"

namespace redeliver {

namespace rocketmq = model::rocketmq;

/// A RocketMQ broker for a System. A system has one at most.
///
/// ```cpp
/// redeliver::RocketMq mq{*this, {.topics = {{"orders"}}, .groups = {{"billing", "orders"}}}};
///
/// mq.producer().send(order.id, {.topic = "orders"});  // In an actor.
///
/// mq.consumer({.group = "billing"}).listen([&](const auto& order) {  // In another actor.
///     return charge(order.message);
/// });
/// ```
class RocketMq final : public rocketmq::SimulatedBroker {
public:
    RocketMq(System& system, rocketmq::Options options)
        : SimulatedBroker(own::queue_host(system), std::move(options)) {}

    /// Creates a producer for the calling actor. The group matters only for transactions.
    rocketmq::Producer producer(std::string group = "producers") {
        return {*this, std::move(group)};
    }
    /// Creates a consumer for the calling actor.
    rocketmq::Consumer consumer(rocketmq::ConsumerOptions options) {
        return {*this, std::move(options)};
    }
};

}  // namespace redeliver
