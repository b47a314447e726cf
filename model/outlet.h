#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/time.h"

namespace redeliver::model {

struct OutgoingMessage {
    /// The queue, topic or exchange.
    std::string place = {};
    /// Unique in that place.
    std::string id = {};
    /// Its routing key, record key or message group.
    std::string key = {};
    std::string body = {};
    /// The id that its producer gave it, outside the body. Empty if there is none.
    std::string message_id = {};
    /// The broker will pass it on by itself, as from a queue that delays retries.
    bool is_in_transit = false;
    /// Set if no queue took it. The reply to its publisher then has no `changed_data`.
    std::optional<sim::WallTime> dropped_at = {};
};

/// The side of a broker where messages leave the system under test.
class Outlet {
public:
    virtual ~Outlet() = default;

    /// The committed messages in places that no client reads.
    virtual std::vector<OutgoingMessage> outgoing() = 0;
};

}  // namespace redeliver::model
