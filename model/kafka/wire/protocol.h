#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "model/kafka/wire/settings.h"
#include "model/server.h"

namespace redeliver::model::kafka::wire {

struct TopicOption {
    std::string name;
    std::int32_t partitions = 1;
};

struct Options {
    /// These exist from the start, and messages go to the first. Without any, they go to the first
    /// topic that a worker subscribes to.
    std::vector<TopicOption> topics = {};
    /// Workers get their messages here, so a trial must wait for their consumer groups.
    bool has_consumers = true;
    StartLogin start_login = {};
};

/// Kafka as the trial loop sees it.
std::unique_ptr<model::Server> kafka_protocol(Options options);

}  // namespace redeliver::model::kafka::wire
