#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/kafka/core/types.h"

/// Partition assignors, which decide which member of a consumer group gets which partition.
/// `partitions_by_topic` has the number of partitions of each topic, indexed by topic id. A topic
/// that is not in that list does not exist yet.
namespace redeliver::model::kafka {

struct Subscription {
    std::string member_id;
    std::vector<TopicId> topics;
    std::vector<TopicPartition> owned;
};

/// The partitions of each subscription, in the order of the subscriptions. Each list is sorted.
using Assignment = std::vector<std::vector<TopicPartition>>;

/// Splits each topic into ranges of partitions, one for each subscriber in member id order. If a
/// topic does not divide evenly, its first subscribers get one extra partition each.
Assignment assign_range(const std::vector<Subscription>& subscriptions,
                        const std::vector<std::int32_t>& partitions_by_topic);

/// Balances the partitions, and prefers to leave each with its owner. A partition that must move is
/// left out while another member still owns it, so it takes a second rebalance to arrive.
Assignment assign_cooperative_sticky(const std::vector<Subscription>& subscriptions,
                                     const std::vector<std::int32_t>& partitions_by_topic);

/// The coordinator's default in the consumer protocol. It assigns every partition of the subscribed
/// topics evenly, and prefers to leave each with its owner. If the members subscribe to different
/// topics, real Kafka may compute a different assignment.
Assignment assign_uniform(const std::vector<Subscription>& subscriptions,
                          const std::vector<std::int32_t>& partitions_by_topic);

}  // namespace redeliver::model::kafka
