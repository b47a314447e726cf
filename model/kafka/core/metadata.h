#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "model/kafka/core/types.h"

namespace redeliver::model::kafka {

/// How a follower finds the records that it must drop after a change of leader.
enum class Truncation : std::uint8_t {
    high_watermark,  ///< Before Kafka 0.11: everything past its own high watermark.
    leader_epoch     ///< Everything past the point where its epochs and the leader's diverge.
};

/// The settings of all brokers. The defaults are those of Kafka 4.4.
struct ClusterConfig {
    Duration replica_lag_time_max = std::chrono::seconds{30};
    Duration broker_session_timeout = std::chrono::seconds{9};
    Truncation truncation = Truncation::leader_epoch;
    /// Enables eligible leader replicas (KIP-966). Without them, the last in-sync replica becomes
    /// leader again after a crash, even if it has lost records and another replica has them.
    bool has_eligible_leader_replicas = true;
};

struct TopicConfig {
    std::int32_t min_insync_replicas = 1;
    bool allows_unclean_election = false;
    /// `flush.messages`: a replica flushes once it has this many unflushed records. 0 means never.
    std::int64_t flush_messages = 0;
    Duration retention = std::chrono::hours{7 * 24};
};

struct PartitionState {
    std::vector<BrokerId> replicas;
    BrokerId leader = no_broker;
    Epoch leader_epoch = 0;
    Epoch partition_epoch = 0;
    std::vector<BrokerId> isr = {};
    std::vector<BrokerId> elr = {};  ///< Eligible leader replicas.
    /// Holds the partition's last leader while it has no leader. Used only with
    /// `ClusterConfig::has_eligible_leader_replicas`.
    std::vector<BrokerId> last_known_elr = {};
    bool operator==(const PartitionState&) const = default;
};

inline bool has_broker(const std::vector<BrokerId>& brokers, BrokerId broker) {
    return std::ranges::find(brokers, broker) != brokers.end();
}

/// `min.insync.replicas`, capped at the partition's number of replicas.
inline std::size_t effective_min_isr(const TopicConfig& topic, const PartitionState& partition) {
    return std::min(static_cast<std::size_t>(topic.min_insync_replicas), partition.replicas.size());
}

struct Topic {
    std::string name;
    TopicConfig config = {};
    std::vector<PartitionState> partitions = {};
};

struct BrokerState {
    std::int64_t epoch = -1;  ///< Changes each time a new broker process registers.
    bool is_fenced = true;
};

/// What the controller has decided. Each broker acts on its own copy, which may be out of date.
struct Metadata {
    std::uint64_t version = 0;         ///< Grows with every change.
    std::vector<BrokerState> brokers;  ///< Indexed by broker id - 1.
    std::vector<Topic> topics;         ///< By TopicId.

    const BrokerState& broker(BrokerId id) const {
        return brokers[static_cast<std::size_t>(id - 1)];
    }
    const PartitionState& partition(TopicPartition which) const {
        return topics[which.topic].partitions[static_cast<std::size_t>(which.partition)];
    }
};

/// A leader's request to change the in-sync replicas (AlterPartition).
struct IsrChange {
    struct Member {
        BrokerId broker = no_broker;
        std::int64_t broker_epoch = -1;
        bool operator==(const Member&) const = default;
    };
    Epoch leader_epoch = no_epoch;
    Epoch partition_epoch = no_epoch;
    std::vector<Member> isr = {};
    bool operator==(const IsrChange&) const = default;
};

/// The controller's answer. The state is valid if there is no error.
struct IsrAnswer {
    Error error = Error::none;
    PartitionState state = {};
};

}  // namespace redeliver::model::kafka
