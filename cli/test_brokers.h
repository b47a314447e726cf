#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "explore/processes/setup.h"
#include "model/protocol.h"

namespace redeliver::cli {

/// Throws UsageError for an unknown broker, and for a malformed topic, queue or port. Topics choose
/// Kafka, and queues RabbitMQ. SQS turns isolation on.
void check_broker_and_topics(processes::Setup& setup);

/// The prefix of the variables that could lead a worker to a real service, or nothing.
std::string hidden_variables(const processes::Setup& setup);

/// Redis, unless the setup names another.
std::unique_ptr<model::Broker> make_broker(const processes::Setup& setup,
                                           std::function<void()> attend);
/// Those that workers may use beside it, or that may turn out to be their broker.
std::vector<std::unique_ptr<model::Broker>> make_other_brokers(const processes::Setup& setup,
                                                               std::function<void()> attend);

}  // namespace redeliver::cli
