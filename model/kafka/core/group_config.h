#pragma once

#include <chrono>

#include "model/kafka/core/types.h"

namespace redeliver::model::kafka {

/// The group coordinator's settings. The defaults are those of Kafka 4.4.
struct GroupConfig {
    Duration initial_rebalance_delay = std::chrono::seconds{3};
    Duration consumer_session_timeout = std::chrono::seconds{45};
    Duration consumer_heartbeat_interval = std::chrono::seconds{5};
    Duration offsets_retention = std::chrono::hours{7 * 24};
    /// An offset that has expired stays until the next check.
    Duration offsets_retention_check_interval = std::chrono::minutes{10};
    /// The least time between two target assignments of a group in the consumer protocol.
    Duration consumer_assignment_interval = std::chrono::seconds{1};
    /// The session timeouts that a classic member may ask for.
    Duration min_session_timeout = std::chrono::seconds{6};
    Duration max_session_timeout = std::chrono::minutes{30};
};

/// The deadline of a timer that is not running.
inline constexpr Instant no_deadline = Instant::max();

}  // namespace redeliver::model::kafka
