#pragma once

#include <string_view>

#include "tester/setup/options.h"
#include "tester/setup/topology.h"
#include "tester/world/servers/http_stub.h"

namespace redeliver::tester {

/// Throws std::invalid_argument for an unknown broker, and for a malformed topic, queue or port.
/// Topics choose Kafka, and queues RabbitMQ. SQS turns isolation on.
void check_servers(Options& options);

/// The server for this value of --broker, with the topics, queues and definitions of the options.
ServerSpec built_in_broker(std::string_view name, const Options& options);

/// One service, with its broker and the servers that it may use besides.
Topology topology_of(const Options& options);

}  // namespace redeliver::tester
