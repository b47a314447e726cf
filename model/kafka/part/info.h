#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "model/part.h"

namespace redeliver::model::kafka {

const PartInfo& kafka_part();

/// The admin commands that a broker accepts in a sim::Order.
namespace orders {

/// The broker stops fetching from its leaders for the command's duration, but stays registered.
inline constexpr std::string_view stall_replication = "stall replication";
/// The broker refuses its next Produce or WriteTxnMarkers request with NOT_ENOUGH_REPLICAS.
inline constexpr std::string_view refuse_produce = "refuse next Produce";
/// An extra consumer joins the group that must process the messages (ClusterOptions::group), for
/// the command's duration. The consumer reads nothing.
inline constexpr std::string_view join_member = "join group";
/// A prefix, followed by a node's name. The group members on that node lose their sessions.
inline constexpr std::string_view expel = "expel ";

}  // namespace orders

enum class RarePath : std::uint8_t {
    leader_changed,
    unclean_election,
    isr_shrank,
    log_truncated,
    record_lost,
    produce_retried,
    retry_ignored,
    send_failed,
    rebalanced,
    member_expelled,
    commit_refused,
    offset_reset_skipped,
    transaction_aborted
};

struct RarePathText {
    std::string_view name;
    std::string_view meaning;
};

/// The name and description of each RarePath (a coverage point), in the order of the enum.
inline constexpr auto rare_paths = std::to_array<RarePathText>({
    {"leader_changed", "Another broker became the leader of a partition."},
    {"unclean_election", "A replica that was neither in sync nor eligible became the leader."},
    {"isr_shrank", "A replica left the ISR."},
    {"log_truncated", "A follower dropped records after a change of leader."},
    {"record_lost", "A new leader lacked a record that consumers could already read."},
    {"produce_retried", "A producer sent a batch again."},
    {"retry_ignored", "A broker recognised a batch by its sequence number, and ignored it."},
    {"send_failed", "A producer reported that a send had failed."},
    {"rebalanced", "A consumer had to give up partitions."},
    {"member_expelled", "A consumer found that it was no longer a member of its group."},
    {"commit_refused", "An offset commit was refused."},
    {"offset_reset_skipped", "A consumer without a valid offset skipped records."},
    {"transaction_aborted", "A Kafka transaction was aborted."},
});

}  // namespace redeliver::model::kafka
