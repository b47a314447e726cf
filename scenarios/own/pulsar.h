#pragma once

#include <string>
#include <utility>
#include <vector>

#include "model/pulsar/part/client.h"
#include "scenarios/own/queue_host.h"

namespace redeliver {

namespace pulsar = model::pulsar;

/// Apache Pulsar for a System. A system has one at most.
///
/// ```cpp
/// redeliver::Pulsar broker{*this, {{.topic = "orders", .name = "billing"}}};
///
/// auto orders = broker.consumer({.topic = "orders", .subscription = "billing"});  // In an actor.
/// while (true) {
///     const auto order = orders.receive();
///     charge(order.body);
///     orders.acknowledge(order);
/// }
/// ```
class Pulsar final : public pulsar::SimulatedBroker {
public:
    Pulsar(System& system, const std::vector<pulsar::SubscriptionOptions>& subscriptions)
        : SimulatedBroker(own::queue_host(system), subscriptions) {}

    // Each of these creates a client for the calling actor.
    pulsar::Producer producer(std::string topic) { return {*this, std::move(topic)}; }
    pulsar::Consumer consumer(pulsar::ConsumerOptions options) {
        return {*this, std::move(options)};
    }
};

}  // namespace redeliver
