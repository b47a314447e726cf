#pragma once

#include <cstdint>
#include <span>

#include "model/actor_steps.h"
#include "model/step_info.h"

/// The kinds of step that brokers with per-message acknowledgements record, such as RabbitMQ and
/// SQS.
namespace redeliver::model::queue {

enum class Happening : std::uint8_t {
    accepted,  ///< The client reports success to the sender.
    published,
    deduplicated,
    unroutable,
    delivered,
    settled,
    requeued,
    dead_lettered,
    dropped,
    late_acknowledgement,
    /// A dead-lettered message has left its original queue.
    moved,
    disconnected,  ///< The step is about a client, not about a message.
    // Only Pulsar records the remaining kinds.
    subscribed,       ///< The step is about a client, not about a message.
    consumer_closed,  ///< The step is about a client, not about a message.
    dispatched,       ///< Like `delivered`, but `deliveries` holds the redelivery count.
    nacked,
    count_forgotten
};

inline constexpr sim::StepKind first_queue_kind = first_part_kind + 64;

struct StepFields {
    sim::Name verb;  ///< The broker's name for the operation: `basic.ack`, `DeleteMessage`.
    sim::Name queue;
    sim::Name why;
    std::uint32_t server;  ///< The broker's sim::NodeId.
    std::uint32_t deliveries;
};

template <Happening happening>
struct Step {
    using Timeless = void;
    static constexpr sim::StepKind kind = first_queue_kind + static_cast<sim::StepKind>(happening);
    StepFields fields;
};

std::span<const StepInfo> queue_steps();

}  // namespace redeliver::model::queue
