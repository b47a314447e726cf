#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "model/kafka/core/types.h"

/// The requests that the group coordinator takes, and its answers.
namespace redeliver::model::kafka {

/// Matches a delayed answer to its request. The caller chooses the id.
using RequestId = std::uint64_t;

struct JoinGroup {
    struct Protocol {
        std::string name;
        std::string metadata = {};  ///< Opaque to the coordinator. Only the members parse it.
        bool operator==(const Protocol&) const = default;
    };
    std::string group;
    std::string member_id = {};  ///< Empty for a new member, which gets one in the answer.
    std::string client_id = {};  ///< The prefix of a new member's id.
    std::optional<std::string> instance_id = {};
    Duration session_timeout{};
    Duration rebalance_timeout{};
    std::string protocol_type = "consumer";
    std::vector<Protocol> protocols = {};
    /// True for JoinGroup version 4 and later. The first join of a member without an instance id
    /// then only returns a member id, and the member must join again with that id.
    bool can_join_again = false;
};

struct JoinAnswer {
    struct Member {
        std::string id;
        std::optional<std::string> instance_id = {};
        std::string metadata = {};
    };
    Error error = Error::none;
    Epoch generation = no_epoch;
    std::string protocol = {};
    std::string leader = {};
    std::string member_id = {};
    std::vector<Member> members = {};  ///< Empty except in the answer to the leader.
};

/// The sender of a request. In the consumer protocol, `generation` is the member epoch.
struct GroupMember {
    std::string group;
    std::string member_id = {};
    Epoch generation = no_epoch;
    std::optional<std::string> instance_id = {};
};

struct SyncGroup {
    struct Assignment {
        std::string member_id;
        std::string assignment = {};  ///< Opaque to the coordinator. Only the members parse it.
    };
    GroupMember member;
    std::vector<Assignment> assignments = {};
};

struct SyncAnswer {
    Error error = Error::none;
    std::string assignment = {};
};

struct DelayedAnswer {
    RequestId request = 0;
    std::variant<JoinAnswer, SyncAnswer> answer;
};

/// ConsumerGroupHeartbeat (KIP-848). An unset field means "unchanged". A member that joins must
/// send its rebalance timeout, its topics, and an empty list of owned partitions.
struct ConsumerHeartbeat {
    static constexpr Epoch joins = 0;
    static constexpr Epoch leaves = -1;
    /// The epoch that a static member sends when it stops. The member keeps its partitions until
    /// its session expires.
    static constexpr Epoch leaves_temporarily = -2;

    GroupMember member;  ///< In this protocol the client chooses the member id.
    std::optional<Duration> rebalance_timeout = {};
    std::optional<std::vector<TopicId>> topics = {};
    std::optional<std::string> assignor = {};  ///< `uniform` or `range`.
    std::optional<std::vector<TopicPartition>> owned = {};
};

struct ConsumerHeartbeatAnswer {
    Error error = Error::none;
    Epoch member_epoch = 0;
    Duration heartbeat_interval{};
    std::optional<std::vector<TopicPartition>> assignment = {};  ///< Sorted.
};

struct PartitionOffset {
    TopicPartition partition;
    Offset offset = no_offset;
    Error error = Error::none;  ///< Only in the answer to OffsetFetch.
    bool operator==(const PartitionOffset&) const = default;
};

/// A group as DescribeGroups shows it.
struct GroupDescription {
    struct Member {
        std::string id;
        std::string metadata = {};                    ///< Set only in the classic protocol.
        std::string assignment = {};                  ///< Set only in the classic protocol.
        std::vector<TopicPartition> partitions = {};  ///< Set only in the consumer protocol.
        /// The partitions that the member must still give up.
        std::vector<TopicPartition> revoking = {};
    };
    std::string name;
    bool is_classic = true;
    std::string_view state;  ///< Kafka's name for the state, such as `Stable`.
    Epoch generation = 0;
    std::vector<Member> members = {};
};

}  // namespace redeliver::model::kafka
