#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/kafka/core/types.h"

/// Who gets which partition. `partitions_by_topic` has the number of partitions of each topic, by
/// its id. A topic that is not in it does not exist yet.
namespace redeliver::model::kafka {

struct Subscription {
    std::string member_id;
    std::vector<TopicId> topics;
    std::vector<TopicPartition> owned;
};

/// The partitions of each subscription, in the order of the subscriptions. Each list is sorted.
using Assignment = std::vector<std::vector<TopicPartition>>;

/// Cuts each topic into ranges for its subscribers, in the order of their ids. The first ones get
/// what is left over, for every topic.
Assignment assign_range(const std::vector<Subscription>& subscriptions,
                        const std::vector<std::int32_t>& partitions_by_topic);

/// Balances the partitions, and moves as few as it can. A partition that must move is left out
/// while another member still owns it, so it takes a second rebalance to arrive.
Assignment assign_cooperative_sticky(const std::vector<Subscription>& subscriptions,
                                     const std::vector<std::int32_t>& partitions_by_topic);

/// The coordinator's default in the consumer protocol. It is balanced and sticky, and assigns every
/// partition. If the members subscribe to different topics, Kafka may choose other partitions.
Assignment assign_uniform(const std::vector<Subscription>& subscriptions,
                          const std::vector<std::int32_t>& partitions_by_topic);

}  // namespace redeliver::model::kafka
