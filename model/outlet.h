#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/time.h"

namespace redeliver::model {

struct OutgoingMessage {
    /// The queue, topic or exchange that the message was sent to.
    std::string place = {};
    /// Identifies the message. It is unique within `place`.
    std::string id = {};
    /// The message's routing key, record key or message group.
    std::string key = {};
    std::string body = {};
    /// The id that the producer has set outside the body. Empty if there is none.
    std::string message_id = {};
    /// The broker will forward the message by itself, as it does from a queue that delays retries.
    bool is_in_transit = false;
    /// When the broker dropped the message because no queue took it. In that case, the reply to the
    /// publisher does not set `Response::changed_data`.
    std::optional<sim::WallTime> dropped_at = {};
};

/// The interface of a broker for reading the messages that the system under test has sent out.
class Outlet {
public:
    virtual ~Outlet() = default;

    /// Returns the messages in the queues and topics that no client reads. RabbitMQ also includes
    /// messages that it could not route (see `OutgoingMessage::dropped_at`).
    virtual std::vector<OutgoingMessage> outgoing() = 0;
};

}  // namespace redeliver::model
