#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/kafka/core/group_config.h"
#include "model/kafka/core/group_messages.h"

namespace redeliver::model::kafka {

/// A group in the consumer protocol (KIP-848). The coordinator computes a target assignment for
/// each group epoch. Each member moves towards it in its own heartbeats: it first revokes what it
/// must give up, then gets the new epoch, and gets each new partition once its owner has revoked
/// it.
class ConsumerGroup {
public:
    /// The current time, and the number of partitions of each topic, indexed by topic id.
    struct Context {
        Instant now;
        const std::vector<std::int32_t>& partitions_by_topic;
    };

    explicit ConsumerGroup(const GroupConfig& config);

    /// Checks the fields that do not depend on group state. Call it before `heartbeat`.
    static Error validate(const ConsumerHeartbeat& request);
    ConsumerHeartbeatAnswer heartbeat(const ConsumerHeartbeat& request, Context context);
    /// The error for a classic Heartbeat or SyncGroup, which this kind of group never accepts.
    Error refuse_classic_request(const GroupMember& sender);
    /// Handles LeaveGroup, by which an administrator removes a member.
    Error leave(const GroupMember& sender, Context context);
    /// Makes the next heartbeat check whether a subscribed topic was created or has more
    /// partitions.
    void refresh_topics() { must_refresh_topics_ = true; }

    Error validate_commit(const GroupMember& sender,
                          const std::vector<PartitionOffset>& offsets) const;
    Error validate_transactional_commit(const GroupMember& sender,
                                        const std::vector<PartitionOffset>& offsets) const;
    Error validate_fetch(const GroupMember& sender) const;
    bool is_subscribed_to(TopicId topic) const;

    bool is_empty() const { return members_.empty(); }
    GroupDescription describe() const;

    /// A lower bound on the time at which the group's next timer expires.
    Instant next_deadline() const { return earliest_; }
    void expire(Context context);
    /// Simulates a coordinator failover. Only the timers restart, because all other state is stored
    /// in the offsets topic.
    void fail_over(Instant now);

private:
    /// Partitions, each with the epoch in which the member got it.
    using Partitions = std::map<TopicPartition, Epoch>;
    using Owned = std::optional<std::vector<TopicPartition>>;

    /// A member's progress towards its target assignment.
    struct Progress {
        enum class State : std::uint8_t { stable, unrevoked_partitions, unreleased_partitions };
        State state = State::stable;
        Epoch epoch = 0;
        Epoch previous_epoch = no_epoch;
        Partitions assigned = {};
        Partitions revoking = {};
        bool operator==(const Progress&) const = default;
    };

    struct Member {
        std::optional<std::string> instance_id = {};
        Duration rebalance_timeout{};
        std::vector<TopicId> topics = {};  ///< Sorted.
        std::optional<std::string> assignor = {};
        std::vector<TopicPartition> target = {};  ///< Sorted.
        Progress progress = {};
        Instant session_deadline = no_deadline;
        Instant revocation_deadline = no_deadline;

        bool is_subscribed_to(TopicId topic) const;
    };
    using Members = std::map<std::string, Member>;

    struct Sender {
        Error error = Error::none;
        Members::iterator member = {};
    };
    Sender identify(const GroupMember& sender);
    Sender admit(const GroupMember& sender);
    Members::iterator find_instance(const std::optional<std::string>& instance_id);
    static bool accepts_epoch(const Progress& progress, const ConsumerHeartbeat& request);
    void stop_temporarily(Member& member);
    void remove(Members::iterator member, Context context);
    void start_timer(Instant& timer, Instant deadline);

    /// Applies the heartbeat's fields to the member, and starts a new group epoch if the assignment
    /// may change. Returns true if the member's subscribed topics changed.
    bool update(Member& member, const ConsumerHeartbeat& request, Context context);
    /// The number of partitions of each subscribed topic that exists.
    std::map<TopicId, std::int32_t> subscribed_topics(Context context) const;
    /// Whether most of the members that name an assignor ask for `range`. A tie means `uniform`. In
    /// Kafka a tie depends on hash order, and can start a new epoch at every heartbeat.
    bool prefers_range() const;
    void compute_target(Context context);

    bool is_reconciled(const Member& member) const;
    /// Takes the member one step towards its target assignment. Returns true if its assigned
    /// partitions have changed.
    bool reconcile(Member& member, const Owned& owned, Instant now);
    Progress next_progress(const Member& member, const Owned& owned) const;
    static Progress without_unsubscribed_topics(const Member& member, const Owned& owned);
    void set_progress(Member& member, Progress progress);

    GroupConfig config_;
    Members members_;
    Epoch epoch_ = 1;
    Epoch target_epoch_ = 1;
    Instant next_target_at_{};                ///< No target is computed before this.
    std::map<TopicId, std::int32_t> topics_;  ///< Partition counts when the epoch began.
    bool must_refresh_topics_ = false;
    /// Partitions that a member is assigned or has not yet revoked.
    std::set<TopicPartition> held_;
    Instant earliest_ = no_deadline;
};

}  // namespace redeliver::model::kafka
