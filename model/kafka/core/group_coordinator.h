#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "model/kafka/core/classic_group.h"
#include "model/kafka/core/consumer_group.h"
#include "model/kafka/core/group_config.h"
#include "model/kafka/core/group_messages.h"
#include "model/kafka/core/group_offsets.h"

namespace redeliver::model::kafka {

/// The group coordinator: manages consumer groups in both protocols, and their offsets.
///
/// A group changes its protocol only while it is empty, as with the migration policy `disabled`.
/// Where an error code depends on the request version, the coordinator returns the code for
/// OffsetCommit version 9 and TxnOffsetCommit version 3.
class GroupCoordinator {
public:
    explicit GroupCoordinator(const GroupConfig& config);

    /// Call this when a topic is created or gets more partitions.
    void set_partitions(TopicId topic, std::int32_t count);

    // The classic protocol. Collect the answers to `join` and `sync` with `take_answers`.

    void join(RequestId request, const JoinGroup& join, Instant now);
    void sync(RequestId request, const SyncGroup& sync, Instant now);
    Error heartbeat(const GroupMember& member, Instant now);
    Error leave(const GroupMember& member, Instant now);
    /// The answers that are ready. Any call that changes a group may add some.
    std::vector<DelayedAnswer> take_answers();

    // The consumer protocol.

    ConsumerHeartbeatAnswer heartbeat(const ConsumerHeartbeat& heartbeat, Instant now);

    // Offsets.

    /// Handles OffsetCommit. A commit with neither a member id nor a generation is accepted only
    /// while the group is empty.
    Error commit(const GroupMember& member, const std::vector<PartitionOffset>& offsets,
                 Instant now);
    /// Handles TxnOffsetCommit. The offsets take effect once `complete_transaction` commits them.
    Error commit(const GroupMember& member, const std::vector<PartitionOffset>& offsets,
                 ProducerEpoch producer, Instant now);
    void complete_transaction(ProducerId producer, TransactionResult result);
    /// For OffsetFetch. With `stable`, the fetch fails for a partition whose offset an open
    /// transaction is about to change.
    enum class Stability : std::uint8_t { any, stable };
    PartitionOffset committed(const std::string& group, TopicPartition partition,
                              Stability stability = Stability::any) const;
    /// All committed offsets of the group, for an OffsetFetch without a list of partitions.
    std::vector<PartitionOffset> all_committed(const std::string& group,
                                               Stability stability = Stability::any) const;
    /// Checks the member id and epoch that an OffsetFetch of version 9 may carry.
    Error validate_fetch(const GroupMember& member) const;

    /// Ends a member's session at once. False if there is no such member.
    bool expel(const std::string& group, const std::string& member_id, Instant now);
    std::vector<GroupDescription> describe() const;

    /// The earliest time at which `expire` may have work to do. The time can be too early, because
    /// a heartbeat extends a session without recomputing this deadline.
    std::optional<Instant> next_deadline() const;
    /// Ends sessions and rebalances that have timed out, and deletes offsets that have expired.
    void expire(Instant now);
    /// Simulates a coordinator failover. The new coordinator has what was written to the offsets
    /// topic, restarts all session timeouts, and never answers the requests that were waiting.
    void fail_over(Instant now);

private:
    struct Group {
        std::variant<ClassicGroup, ConsumerGroup> membership;
        GroupOffsets offsets = {};

        ClassicGroup* classic() { return std::get_if<ClassicGroup>(&membership); }
        ConsumerGroup* consumer() { return std::get_if<ConsumerGroup>(&membership); }
        bool is_empty() const;
    };

    Group* find(const std::string& name);
    /// Adds an empty classic group.
    Group& create(const std::string& name, Instant now);
    /// Validates and stores a commit. `producer` is `no_producer` outside a transaction.
    Error store(const GroupMember& member, const std::vector<PartitionOffset>& offsets,
                ProducerId producer, Instant now);
    void delete_expired_offsets(Instant now);
    void schedule_retention_check(Instant now);

    GroupConfig config_;
    std::vector<std::int32_t> partitions_by_topic_;
    std::map<std::string, Group> groups_;
    ReadyAnswers answers_;
    std::uint64_t member_ids_ = 0;  ///< The number of member ids issued so far.
    Instant loaded_at_{};           ///< Retention checks run at fixed intervals from this time.
    Instant retention_check_ = no_deadline;
};

}  // namespace redeliver::model::kafka
