#pragma once

#include <cstdint>

#include "sim/agenda.h"
#include "sim/step.h"

namespace redeliver::sim {

/// What an event of the agenda does. The comments say what its `index` and `extra` hold.
enum class EventKind : std::uint32_t {
    // A process, and the wait that the event ends.
    wake,
    deadline,
    signal,
    // An exchange of the network, and its generation.
    arrival,
    reply_arrival,
    // A connection, and the session that has ended.
    disconnect,
    server_gone,
    // A node. A timer also has its generation.
    timer,
    boot,
    // The fault injector handles the rest. Each has a node, unless it has a comment.
    restart,
    resume_node,
    end_slow,
    heal_partition,  ///< Both nodes.
    timed_fault,     ///< The fault's position in the plan.
    heal,            ///< Nothing.
    end_delay,
    end_drift,
    order,     ///< The fault's position in the plan.
    end_order  ///< The fault's position in the plan.
};

inline Agenda::Event make_event(Instant at, EventKind kind, std::uint32_t index,
                                std::uint32_t extra = 0) {
    return {at, static_cast<std::uint32_t>(kind), index, extra};
}

inline Agenda::Event make_event(Instant at, EventKind kind, NodeId node, std::uint32_t extra = 0) {
    return make_event(at, kind, static_cast<std::uint32_t>(node), extra);
}

inline EventKind kind_of(const Agenda::Event& event) { return static_cast<EventKind>(event.kind); }

/// Reads the `index` or the `extra` of an event as a node.
inline NodeId node_in(std::uint32_t field) { return NodeId{static_cast<std::uint16_t>(field)}; }

}  // namespace redeliver::sim
