#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/core/group_messages.h"

namespace redeliver::model::kafka {

/// The defaults are those of Kafka 4.4.
struct GroupConfig {
    Duration initial_rebalance_delay = std::chrono::seconds{3};
    Duration consumer_session_timeout = std::chrono::seconds{45};
    Duration consumer_heartbeat_interval = std::chrono::seconds{5};
    Duration offsets_retention = std::chrono::hours{7 * 24};
};

/// A group as DescribeGroups shows it.
struct GroupDescription {
    struct Member {
        std::string id;
        std::string metadata = {};                    ///< In the classic protocol.
        std::string assignment = {};                  ///< In the classic protocol.
        std::vector<TopicPartition> partitions = {};  ///< In the consumer protocol.
    };
    std::string name;
    bool is_classic = true;
    std::string_view state;  ///< Kafka's word: `Stable`.
    Epoch generation = 0;
    std::vector<Member> members = {};
};

/// Consumer groups in both protocols, and their offsets.
class GroupCoordinator {
public:
    explicit GroupCoordinator(const GroupConfig& config);

    /// A topic was created, or has more partitions now.
    void set_partitions(TopicId topic, std::int32_t count);

    // The classic protocol. The answers to the first two come from `take_answers`.

    void join(RequestId request, const JoinGroup& join, Instant now);
    void sync(RequestId request, const SyncGroup& sync, Instant now);
    Error heartbeat(const GroupMember& member, Instant now);
    Error leave(const GroupMember& member, Instant now);
    /// The answers that are ready. Any call that changes a group may add some.
    std::vector<DelayedAnswer> take_answers();

    // The consumer protocol.

    ConsumerHeartbeatAnswer heartbeat(const ConsumerHeartbeat& heartbeat, Instant now);

    // Offsets.

    /// A commit without a member id and a generation is accepted only while the group is empty.
    Error commit(const GroupMember& member, const std::vector<PartitionOffset>& offsets,
                 Instant now);
    /// TxnOffsetCommit. The offsets count once `complete_transaction` commits them.
    Error commit(const GroupMember& member, const std::vector<PartitionOffset>& offsets,
                 ProducerEpoch producer, Instant now);
    void complete_transaction(ProducerId producer, TransactionResult result);
    /// OffsetFetch. A stable offset is refused while a transaction is about to change it.
    enum class Stability : std::uint8_t { any, stable };
    PartitionOffset committed(const std::string& group, TopicPartition partition,
                              Stability stability = Stability::any) const;

    /// Ends a member's session at once. False if there is no such member.
    bool expel(const std::string& group, const std::string& member_id, Instant now);
    std::vector<GroupDescription> describe() const;

    /// The first instant at which `expire` has something to do.
    std::optional<Instant> next_deadline() const;
    /// Ends sessions and rebalances that have timed out, and deletes offsets that have expired.
    void expire(Instant now);
    /// Another broker has become the coordinator. It has what was written to the offsets topic,
    /// starts all sessions again, and never answers the requests that were waiting.
    void fail_over(Instant now);
};

}  // namespace redeliver::model::kafka
