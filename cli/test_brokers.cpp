#include "cli/test_brokers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "bridge/redis/real_backend.h"
#include "cli/errors.h"
#include "cli/numbers.h"
#include "model/kafka/wire/protocol.h"
#include "model/kafka/wire/settings.h"
#include "model/redis/wire/built_in_backend.h"
#include "model/redis/wire/protocol.h"

namespace redeliver::cli {
namespace {

namespace kafka = model::kafka::wire;
namespace redis = model::redis::wire;

std::vector<kafka::TopicOption> topics_of(const processes::Setup& setup) {
    constexpr std::uint64_t most_partitions = 100;
    constexpr std::size_t most_topics = 100;
    if (setup.topics.size() > most_topics)
        throw UsageError(fmt::format("--topic: found {} topics, expected at most {}",
                                     setup.topics.size(), most_topics));
    std::vector<kafka::TopicOption> topics;
    for (const std::string& text : setup.topics) {
        const auto colon = text.find(':');
        kafka::TopicOption& topic = topics.emplace_back(kafka::TopicOption{text.substr(0, colon)});
        if (!kafka::is_valid_topic_name(topic.name))
            throw UsageError(
                fmt::format("--topic: found '{}', expected NAME or NAME:PARTITIONS; {}", text,
                            kafka::topic_name_rule));
        if (colon != std::string::npos)
            topic.partitions = static_cast<std::int32_t>(parse_number(
                "--topic", text.substr(colon + 1), {.least = 1, .most = most_partitions}));
    }
    return topics;
}

std::unique_ptr<model::Broker> make_redis(const processes::Setup& setup,
                                          std::function<void()> attend) {
    return std::make_unique<redis::RedisProtocol>(
        setup.redis ? bridge::real_redis_backend(std::move(attend)) : redis::built_in_backend(),
        redis::RedisProtocol::Options{.stream = setup.stream,
                                      .publishes = !setup.publish && !setup.is_kafka()});
}

}  // namespace

void check_broker_and_topics(processes::Setup& setup) {
    if (setup.broker && setup.broker != "redis" && !setup.is_kafka())
        throw UsageError(
            fmt::format("--broker: found '{}', expected redis or kafka", *setup.broker));
    if (!topics_of(setup).empty() && !setup.broker) setup.broker = "kafka";
}

std::unique_ptr<model::Broker> make_broker(const processes::Setup& setup,
                                           std::function<void()> attend) {
    if (setup.is_kafka()) return kafka::kafka_protocol(topics_of(setup));
    return make_redis(setup, std::move(attend));
}

std::unique_ptr<model::Broker> make_other_broker(const processes::Setup& setup,
                                                 std::function<void()> attend) {
    if (setup.is_kafka()) return make_redis(setup, std::move(attend));
    std::unique_ptr<model::Broker> other = kafka::kafka_protocol(topics_of(setup));
    // A Redis worker keeps the Kafka that the user has given it.
    const auto is_set = [](const auto& variable) {
        return std::getenv(variable.first.c_str()) != nullptr;
    };
    if (setup.topics.empty() && std::ranges::any_of(other->environment(0), is_set)) return {};
    return other;
}

}  // namespace redeliver::cli
