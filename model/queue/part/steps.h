#pragma once

#include <cstdint>
#include <span>

#include "model/actor_steps.h"
#include "model/step_info.h"

/// The steps of every broker that has one acknowledgement for each message.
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
    /// A dead letter has left the queue that it came from.
    moved,
    disconnected,  ///< Its subject is the client.
    // Only Pulsar has the rest.
    subscribed,       ///< Its subject is the client.
    consumer_closed,  ///< Its subject is the client.
    dispatched,       ///< A delivery whose `deliveries` is the redelivery count.
    nacked,
    count_forgotten
};

inline constexpr sim::StepKind first_queue_kind = first_part_kind + 64;

struct StepFields {
    sim::Name verb;  ///< The broker's word: `basic.ack`, `DeleteMessage`.
    sim::Name queue;
    sim::Name why;
    std::uint32_t server;  ///< A node.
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
