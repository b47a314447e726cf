#pragma once

#include <cstdint>

#include "sim/agenda.h"
#include "sim/step.h"

namespace redeliver::sim {

/// What an event in the agenda (the queue of future events) does. The comments say what its `index`
/// and `extra` hold.
enum class EventKind : std::uint8_t {
    // `index` is a process, and `extra` the number of the wait that the event ends.
    wake,
    deadline,
    signal,
    // `index` and `extra` are the ExchangeId of a request.
    arrival,
    reply_arrival,
    // `index` is a connection, and `extra` its session that has ended.
    disconnect,
    server_gone,
    // `index` is a node. For a timer, `extra` is the node's `timer_generation`.
    timer,
    boot,
    // The fault injector handles the rest. `index` is a node, unless a comment says what it is.
    restart,
    resume_node,
    end_slow,
    heal_partition,  ///< `index` is the sending node, and `extra` the receiving one.
    timed_fault,     ///< `index` is the fault's position in the plan.
    heal,            ///< Ends all faults. `index` is unused.
    end_delay,
    end_drift,
    order,     ///< Runs a delayed admin command. `index` is the fault's position in the plan.
    end_order  ///< Ends an admin command. `index` is the fault's position in the plan.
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
