#pragma once

#include <compare>
#include <cstdint>
#include <string_view>

#include "sim/time.h"

/// Apache Kafka as pure state machines. They have no fibers, no I/O and no clock of their own.
namespace redeliver::model::kafka {

using sim::Duration;
using sim::Instant;

using Offset = std::int64_t;
using BrokerId = std::int32_t;  ///< Broker ids start at 1.
using Epoch = std::int32_t;     ///< The epoch of a leader, a partition, a group or a member.
using ProducerId = std::int64_t;
using TopicId = std::uint32_t;  ///< From 0, in the order of creation.

inline constexpr Offset no_offset = -1;
inline constexpr BrokerId no_broker = -1;
inline constexpr Epoch no_epoch = -1;
inline constexpr ProducerId no_producer = -1;

struct TopicPartition {
    TopicId topic = 0;
    std::int32_t partition = 0;
    auto operator<=>(const TopicPartition&) const = default;
};

/// The id and epoch of an idempotent or transactional producer.
struct ProducerEpoch {
    ProducerId id = no_producer;
    std::int16_t epoch = -1;
    bool operator==(const ProducerEpoch&) const = default;
};

enum class Acks : std::int8_t { all = -1, none = 0, leader = 1 };
enum class Isolation : std::uint8_t { read_uncommitted, read_committed };
enum class TransactionResult : std::uint8_t { abort, commit };

/// The error codes of Kafka's protocol, with its numbers.
// NOLINTNEXTLINE(performance-enum-size): the protocol has 16 bits for them.
enum class Error : std::int16_t {
    unknown_server_error = -1,
    none = 0,
    offset_out_of_range = 1,
    unknown_topic_or_partition = 3,
    leader_not_available = 5,
    not_leader_or_follower = 6,
    request_timed_out = 7,
    network_exception = 13,
    coordinator_load_in_progress = 14,
    coordinator_not_available = 15,
    not_coordinator = 16,
    not_enough_replicas = 19,
    not_enough_replicas_after_append = 20,
    illegal_generation = 22,
    inconsistent_group_protocol = 23,
    invalid_group_id = 24,
    unknown_member_id = 25,
    invalid_session_timeout = 26,
    rebalance_in_progress = 27,
    unsupported_version = 35,
    invalid_request = 42,
    out_of_order_sequence_number = 45,
    duplicate_sequence_number = 46,
    invalid_producer_epoch = 47,
    invalid_txn_state = 48,
    invalid_producer_id_mapping = 49,
    invalid_transaction_timeout = 50,
    concurrent_transactions = 51,
    unknown_producer_id = 59,
    group_id_not_found = 69,
    fenced_leader_epoch = 74,
    unknown_leader_epoch = 75,
    stale_broker_epoch = 77,
    offset_not_available = 78,
    member_id_required = 79,
    fenced_instance_id = 82,
    unstable_offset_commit = 88,
    producer_fenced = 90,
    invalid_update_version = 95,
    duplicate_broker_registration = 101,
    ineligible_replica = 107,
    fenced_member_epoch = 110,
    unreleased_instance_id = 111,
    unsupported_assignor = 112,
    stale_member_epoch = 113
};

/// Kafka's name for the error, such as `NOT_LEADER_OR_FOLLOWER`.
std::string_view name_of(Error error);

}  // namespace redeliver::model::kafka
