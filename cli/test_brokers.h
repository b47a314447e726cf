#pragma once

#include <functional>
#include <memory>

#include "explore/processes/setup.h"
#include "model/protocol.h"

namespace redeliver::cli {

/// Throws UsageError for an unknown broker or a malformed topic. Topics choose Kafka.
void check_broker_and_topics(processes::Setup& setup);

/// Kafka if the setup says so, and otherwise Redis.
std::unique_ptr<model::Broker> make_broker(const processes::Setup& setup,
                                           std::function<void()> attend);
/// The other of the two, or null if the workers must not get it.
std::unique_ptr<model::Broker> make_other_broker(const processes::Setup& setup,
                                                 std::function<void()> attend);

}  // namespace redeliver::cli
