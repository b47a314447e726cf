#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/wire/node.h"

/// What the members of a classic group tell each other. Their coordinator does not read it.
namespace redeliver::model::kafka::wire {

/// Decodes the topics of a subscription, which come first in every version of the format. Returns
/// none if the bytes do not parse, as for a group that is not a consumer group.
std::vector<std::string> topics_in(std::string_view subscription);
/// Bytes that do not parse mean no partitions: kafkajs sends an empty assignment for a member that
/// has none.
std::set<TopicPartition> partitions_in(Node& node, std::string_view assignment);

/// Changes the assignment that a group's leader sends, if it leaves a partition with the member of
/// `GroupDetails::handover`. A sticky assignor has no reason to move the only partition of a small
/// test, but it does move some of the many in production.
void hand_over(Node& node, SyncGroup& sync);

}  // namespace redeliver::model::kafka::wire
