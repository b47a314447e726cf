#include "cli/test_brokers.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "bridge/redis/real_backend.h"
#include "cli/errors.h"
#include "cli/files.h"
#include "cli/numbers.h"
#include "model/kafka/wire/protocol.h"
#include "model/kafka/wire/settings.h"
#include "model/rabbitmq/wire/protocol.h"
#include "model/redis/wire/built_in_backend.h"
#include "model/redis/wire/protocol.h"
#include "model/sqs/wire/protocol.h"

namespace redeliver::cli {
namespace {

namespace kafka = model::kafka::wire;
namespace rabbitmq = model::rabbitmq::wire;
namespace redis = model::redis::wire;
namespace sqs = model::sqs::wire;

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
                                      .publishes = !setup.publish && setup.is_redis()});
}

std::unique_ptr<model::Broker> make_rabbitmq(const processes::Setup& setup) try {
    return rabbitmq::rabbitmq_protocol(
        {.queues = setup.queues,
         .definitions = setup.definitions ? read_file(*setup.definitions) : "",
         .is_chosen = setup.broker == "rabbitmq"});
} catch (const std::invalid_argument& error) {
    throw UsageError(fmt::format("{}: {}", setup.definitions.value_or("--queue"), error.what()));
}

std::unique_ptr<model::Broker> make_sqs(const processes::Setup& setup) try {
    return sqs::sqs_protocol({.queues = setup.queues});
} catch (const std::invalid_argument& error) {
    throw UsageError(fmt::format("--queue: {}", error.what()));
}

}  // namespace

void check_broker_and_topics(processes::Setup& setup) {
    if (!topics_of(setup).empty() && !setup.broker) setup.broker = "kafka";
    if ((!setup.queues.empty() || setup.definitions) && !setup.broker) setup.broker = "rabbitmq";
    if (setup.broker == "rabbitmq")
        make_rabbitmq(setup);
    else if (setup.broker == "sqs")
        make_sqs(setup);
    else if (!setup.is_redis() && !setup.is_kafka())
        throw UsageError(fmt::format("--broker: found '{}', expected redis, kafka, rabbitmq or sqs",
                                     setup.broker.value_or("")));
    else if (!setup.queues.empty())
        throw UsageError("--queue: this option needs --broker rabbitmq or --broker sqs");
    if (setup.definitions && setup.broker != "rabbitmq")
        throw UsageError("--definitions: this option needs --broker rabbitmq");
    if (setup.broker == "sqs" && !setup.is_isolated) setup.is_isolated = true;
    if (!setup.allowed_ports.empty() && setup.is_isolated != true)
        throw UsageError("--allow-port: this option needs --isolate, or --broker sqs");
    constexpr std::uint64_t highest_port = 65'535;
    for (const std::string& port : setup.allowed_ports)
        parse_number("--allow-port", port, {.least = 1, .most = highest_port});
}

std::string hidden_variables(const processes::Setup& setup) {
    return setup.broker == "sqs" ? "AWS_" : "";
}

std::unique_ptr<model::Broker> make_broker(const processes::Setup& setup,
                                           std::function<void()> attend) {
    if (setup.is_kafka()) return kafka::kafka_protocol(topics_of(setup));
    if (setup.broker == "rabbitmq") return make_rabbitmq(setup);
    if (setup.broker == "sqs") return make_sqs(setup);
    return make_redis(setup, std::move(attend));
}

std::vector<std::unique_ptr<model::Broker>> make_other_brokers(const processes::Setup& setup,
                                                               std::function<void()> attend) {
    std::vector<std::unique_ptr<model::Broker>> others;
    if (!setup.is_redis()) {
        others.push_back(make_redis(setup, std::move(attend)));
        return others;
    }
    // A Redis worker keeps the brokers that the user has given it.
    const auto add = [&](std::unique_ptr<model::Broker> other, bool is_wanted) {
        const auto is_set = [](const auto& variable) {
            return std::getenv(variable.first.c_str()) != nullptr;
        };
        if (is_wanted || std::ranges::none_of(other->environment(0), is_set))
            others.push_back(std::move(other));
    };
    add(kafka::kafka_protocol(topics_of(setup)), !setup.topics.empty());
    add(make_rabbitmq(setup), false);
    return others;
}

}  // namespace redeliver::cli
