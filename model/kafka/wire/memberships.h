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
class Memberships {
public:
    using Subscription = std::pair<std::string, std::string>;  ///< A group and a topic.

    /// Members that are new since the last call belong to the worker at `port`.
    void update(Node& node, std::uint16_t port);
    /// Returns whether the worker owns the partition. A fetch that is not new may date from before
    /// the last rebalance.
    bool note_fetch(std::uint16_t port, TopicPartition partition, bool is_new);
    void end_sessions(Node& node, std::uint16_t port);
    /// Commits the end of every log, in the name of its owner.
    void commit_everything(Node& node) const;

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

    std::map<std::pair<std::string, std::string>, Member> members_;  ///< By group and id.
    std::vector<Subscription> subscriptions_;
};

}  // namespace redeliver::model::kafka::wire
