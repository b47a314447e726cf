#pragma once

#include <cstdint>
#include <span>

#include "model/actor_steps.h"
#include "model/step_info.h"

/// The kinds of trace step that the Kafka model records.
namespace redeliver::model::kafka {

inline constexpr StepKind first_kafka_kind = first_part_kind + 24;

/// A trace step about one record. The trace files it under the message that the record carries.
template <StepKind number>
struct RecordStep {
    using Timeless = void;
    static constexpr StepKind kind = first_kafka_kind + number;
    Name partition;  ///< Such as `orders-0`.
    Name topic;
    std::int64_t offset;
    std::uint32_t broker;  ///< The broker's sim::NodeId.
    Name detail;           ///< A group, an error or the `acks` setting, depending on the kind.
};

// Some events have several step kinds, such as `Delivered` and `Polled`. The topic and the consumer
// group decide which kind is recorded, and so how promises count the event.
using Appended = RecordStep<0>;
using DuplicateIgnored = RecordStep<1>;
using Published = RecordStep<2>;     ///< A record in a message topic became readable.
using DeadLettered = RecordStep<3>;  ///< A record in a dead-letter topic became readable.
using Replicated = RecordStep<4>;    ///< A record in a result topic became readable.
using SendSucceeded = RecordStep<5>;
using SendFailed = RecordStep<6>;
using SendRetried = RecordStep<7>;
using Delivered = RecordStep<8>;  ///< `poll` returned a message to the group that must process it.
using Polled = RecordStep<9>;     ///< `poll` returned any other record.
using OffsetCommitted = RecordStep<10>;
using CommitRefused = RecordStep<11>;
using Truncated = RecordStep<12>;   ///< One replica truncated the record from its log.
using Unflushed = RecordStep<13>;   ///< One replica lost the record in a power failure.
using RecordLost = RecordStep<14>;  ///< The new leader lacks a message still to be processed.
using Expired = RecordStep<15>;
using Skipped = RecordStep<16>;

/// A trace step about the cluster or a group. The trace files it under the node that acted.
template <StepKind number>
struct ClusterStep {
    using Timeless = void;
    static constexpr StepKind kind = first_kafka_kind + number;
    Name what;  ///< A topic, a partition, a broker, a group or a transactional id.
    Name how;
};

using LeaderChanged = ClusterStep<20>;
using IsrChanged = ClusterStep<21>;
using BrokerFenced = ClusterStep<22>;
using PartitionsAdded = ClusterStep<23>;
using MemberRemoved = ClusterStep<24>;
using Assigned = ClusterStep<25>;
using Revoked = ClusterStep<26>;
using AssignmentLost = ClusterStep<27>;
using TransactionEnded = ClusterStep<28>;

std::span<const StepInfo> kafka_steps();

}  // namespace redeliver::model::kafka
