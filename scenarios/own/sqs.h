#pragma once

#include <string>
#include <utility>
#include <vector>

#include "model/sqs/part/broker.h"
#include "scenarios/own/queue_host.h"

namespace redeliver {

namespace sqs = model::sqs;

/// Amazon SQS for a System. A system has one at most.
///
/// ```cpp
/// redeliver::Sqs aws{*this, {{.name = "orders"}}};
///
/// auto orders = aws.client("orders");  // In an actor.
/// for (const auto& order : orders.receive(10)) {
///     charge(order.body);
///     orders.delete_message(order);
/// }
/// ```
class Sqs final : public sqs::SimulatedService {
public:
    Sqs(System& system, const std::vector<sqs::QueueOptions>& queues)
        : SimulatedService(own::queue_host(system), queues) {}

    /// Creates a client of this queue for the calling actor.
    sqs::Client client(std::string queue) { return {*this, std::move(queue)}; }
};

}  // namespace redeliver
