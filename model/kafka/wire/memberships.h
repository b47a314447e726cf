#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/kafka/wire/node.h"
#include "model/server.h"

namespace redeliver::model::kafka::wire {

/// Tracks which worker is which group member, and which partitions it owns. The coordinator treats
/// the subscriptions and assignments of classic groups as opaque, so they are decoded here. Each
/// worker connects to its own port of the broker, so a port identifies a worker.
///
/// Workers that keep fetching and never join a group assign partitions manually. Each then counts
/// as a member of a group without a name, and owns the partitions that it fetches.
class Memberships {
public:
    using Subscription = std::pair<std::string, std::string>;  ///< A group and a topic.

    /// Forgets members and subscriptions, but not whether workers join groups or assign manually.
    void reset();
    void count_fetch() { ++fetch_count_; }
    bool uses_manual_assignment() const;
    /// A worker has asked for the offsets of this group, or commits them.
    void note_offsets_of(const std::string& group) { last_offsets_group_ = group; }
    bool has_no_offsets() const { return uses_manual_assignment() && last_offsets_group_.empty(); }
    /// The group under which offsets are stored. For manual assignment (an empty name), this is the
    /// last group whose offsets a worker fetched or committed.
    std::string group_with_offsets(const std::string& group) const {
        return group.empty() ? last_offsets_group_ : group;
    }

    /// Reloads the members from the coordinator. New members belong to the worker at `port`.
    void update(Node& node, std::uint16_t port);
    /// Records a fetch, and returns whether the worker owns the partition. `is_new` is false for a
    /// fetch that was already waiting. Such a fetch may predate the last rebalance, so it does not
    /// count for `is_balanced`.
    bool note_fetch(Node& node, std::uint16_t port, TopicPartition partition, bool is_new);
    void end_sessions(Node& node, std::uint16_t port);
    /// See `Server::move_partitions_of` and `ConsumerGroups::has_moved_partition`.
    void plan_handovers(Node& node, std::uint16_t port) const;
    bool has_moved_partition() const { return has_moved_partition_; }
    void forget_handovers(Node& node);
    /// The partitions that the worker at `port` owns, each with the member that may commit for it.
    /// Without a port, lists the partitions of all workers. Manually assigned partitions are left
    /// out until a worker has fetched or committed offsets.
    std::vector<std::pair<GroupMember, TopicPartition>> committers(
        std::optional<std::uint16_t> port = {}) const;
    /// Commits the end offset of every owned partition, on behalf of its owner.
    void commit_everything(Node& node) const;

    /// Drops the subscriptions of empty groups that another group has replaced. Some consumers make
    /// up a new group id at each start, so a restart or a second replica leaves an empty group
    /// behind. That group would have unread records in every later trial. A subscription is kept if
    /// both it and its replacement already existed when `keep_groups` was called.
    void forget_replaced_groups();
    void keep_groups() { first_subscriptions_ = subscriptions_; }

    bool is_balanced(Node& node) const;
    std::optional<ConsumerGroups::Unfetched> unfetched_partition(Node& node) const;
    bool has_members(const std::string& group) const;
    std::set<std::uint16_t> ports() const;
    /// All subscriptions, in the order first seen. A subscription stays after its members leave,
    /// unless `forget_replaced_groups` drops it.
    const std::vector<Subscription>& subscriptions() const { return subscriptions_; }
    std::vector<std::string> readers_of(const std::string& topic) const;

private:
    struct Member {
        GroupMember identity;
        std::uint16_t port = 0;
        Epoch group_generation = 0;
        bool is_stable = false;
        std::vector<std::string> topics = {};
        std::set<TopicPartition> owned = {};
        /// The partitions that the member has fetched in this generation.
        std::set<TopicPartition> fetched = {};
    };

    void subscribe(const std::string& group, const std::string& topic);

    std::map<std::pair<std::string, std::string>, Member> members_;  ///< By group and id.
    std::vector<Subscription> subscriptions_;
    std::vector<Subscription> first_subscriptions_;
    /// The partitions that each manually assigning worker has fetched, by the worker's port.
    std::map<std::uint16_t, std::set<TopicPartition>> assigned_;
    bool has_seen_member_ = false;
    bool has_moved_partition_ = false;
    std::uint64_t fetch_count_ = 0;
    std::string last_offsets_group_;
};

}  // namespace redeliver::model::kafka::wire
