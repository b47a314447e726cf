#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "model/group_broker.h"

namespace redeliver::model::kafka::wire {

struct TopicOption {
    std::string name;
    std::int32_t partitions = 1;
};

/// Kafka as the trial loop sees it. These topics exist from the start, and messages go to the
/// first. Without any, they go to the first topic that a worker subscribes to.
std::unique_ptr<GroupBroker> kafka_protocol(std::vector<TopicOption> topics);

}  // namespace redeliver::model::kafka::wire
