#pragma once

#include "model/kafka/part/cluster.h"
#include "model/kafka/part/consumer.h"
#include "model/kafka/part/producer.h"
#include "scenarios/own/system.h"

namespace redeliver {

namespace kafka = model::kafka;

/// A Kafka cluster for a System. A system has one at most.
///
/// ```cpp
/// redeliver::Kafka kafka{*this, {.brokers = 3, .topics = {{.name = "orders"}}}};
///
/// auto consumer = kafka.consumer({.group = "payment"});  // In an actor.
/// consumer.subscribe({"orders"});
/// for (const auto& record : consumer.poll(1s)) charge(record->value);
/// ```
class Kafka final : public kafka::Cluster {
public:
    /// Options that real Kafka would reject are reported as bad input; see System::refuse.
    Kafka(System& system, kafka::ClusterOptions options);

    /// Each of these creates a client for the calling actor.
    kafka::Producer producer(const kafka::ProducerConfig& config = {}) { return {*this, config}; }
    kafka::Consumer consumer(const kafka::ConsumerConfig& config) { return {*this, config}; }
};

}  // namespace redeliver
