#pragma once

#include <cstdint>
#include <span>

#include "model/actor_steps.h"
#include "model/step_info.h"

namespace redeliver::model::rocketmq {

enum class Action : std::uint8_t {
    // Actions of a client.
    accepted,
    transaction_committed,
    redelivered_locally,
    // Actions of the broker.
    queued,
    delayed,
    due,
    refused,
    flush_timed_out,
    delivered,
    consumed,
    sent_back,
    dead_lettered,
    lost,
    half_stored,
    committed,
    end_lost,
    rolled_back,
    checked,
    parked,
    locked,
    unlocked,
    rebalanced
};

inline constexpr sim::StepKind first_rocketmq_kind = first_part_kind + 104;

struct StepFields {
    sim::Name place;  ///< A queue, a topic or a producer group.
    sim::Name text;
    std::uint32_t server;  ///< The broker's sim::NodeId.
    std::uint32_t count;
};

template <Action action>
struct Step {
    using Timeless = void;
    static constexpr sim::StepKind kind = first_rocketmq_kind + static_cast<sim::StepKind>(action);
    StepFields fields;
};

std::span<const StepInfo> rocketmq_steps();

}  // namespace redeliver::model::rocketmq
