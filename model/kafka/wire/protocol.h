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
    /// Topics that exist from the start. Test messages go to the first one. If the list is empty,
    /// they go to the first topic that a worker subscribes to, skipping topics that look like
    /// retry, dead-letter or library-internal topics.
    std::vector<TopicOption> topics = {};
    /// Whether workers consume their messages from Kafka, so a trial must wait for their groups.
    bool has_consumers = true;
    StartLogin start_login = {};
};

/// Creates the built-in Kafka broker behind the `Server` interface that trials use.
std::unique_ptr<model::Server> kafka_protocol(Options options);

}  // namespace redeliver::model::kafka::wire
