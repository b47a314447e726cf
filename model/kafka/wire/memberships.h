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

/// Which worker is which member, and which partitions it owns. Kafka leaves the subscriptions and
/// assignments of classic groups to the clients, so they are decoded here.
///
/// Workers that keep fetching and never join a group assign partitions themselves. Each then counts
/// as a member of a group without a name, and owns what it fetches.
class Memberships {
public:
    using Subscription = std::pair<std::string, std::string>;  ///< A group and a topic.

    /// Keeps only what is known about the workers' way of consuming.
    void reset();
    void count_fetch() { ++fetch_count_; }
    bool assigns_by_hand() const;
    /// A worker has asked for the offsets of this group, or commits them.
    void note_offsets_of(const std::string& group) { last_offsets_group_ = group; }
    bool has_no_offsets() const { return assigns_by_hand() && last_offsets_group_.empty(); }
    /// The group under which the offsets of a subscription's group are stored.
    std::string group_with_offsets(const std::string& group) const {
        return group.empty() ? last_offsets_group_ : group;
    }

    /// Members that are new since the last call belong to the worker at `port`.
    void update(Node& node, std::uint16_t port);
    /// Returns whether the worker owns the partition. A fetch that is not new may date from before
    /// the last rebalance.
    bool note_fetch(Node& node, std::uint16_t port, TopicPartition partition, bool is_new);
    void end_sessions(Node& node, std::uint16_t port);
    /// Each partition of this worker, or of all, with the member that may commit for it.
    std::vector<std::pair<GroupMember, TopicPartition>> committers(
        std::optional<std::uint16_t> port = {}) const;
    /// Commits the end of every log, in the name of its owner.
    void commit_everything(Node& node) const;

    /// A consumer may invent a group at each start. One that a restart or a second replica has left
    /// behind since `keep_groups` would have unread records in every later trial.
    void forget_replaced_groups();
    void keep_groups() { first_subscriptions_ = subscriptions_; }

    bool is_balanced(Node& node) const;
    std::optional<ConsumerGroups::Unfetched> unfetched_partition(Node& node) const;
    bool has_members(const std::string& group) const;
    std::set<std::uint16_t> ports() const;
    /// In the order in which they were first seen. They outlast their members.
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
        /// Those that it has asked for in this generation.
        std::set<TopicPartition> fetched = {};
    };

    void subscribe(const std::string& group, const std::string& topic);

    std::map<std::pair<std::string, std::string>, Member> members_;  ///< By group and id.
    std::vector<Subscription> subscriptions_;
    std::vector<Subscription> first_subscriptions_;
    /// What each worker that assigns by hand has fetched, by its port.
    std::map<std::uint16_t, std::set<TopicPartition>> assigned_;
    bool has_seen_member_ = false;
    std::uint64_t fetch_count_ = 0;
    std::string last_offsets_group_;
};

}  // namespace redeliver::model::kafka::wire
