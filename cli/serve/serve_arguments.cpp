#include "cli/serve/serve_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <string_view>

#include "cli/io/errors.h"
#include "cli/syntax/help.h"
#include "cli/syntax/numbers.h"

namespace redeliver::cli {
namespace {

using model::redis::Configuration;

constexpr Bounds port_bounds{.least = 0, .most = std::numeric_limits<std::uint16_t>::max()};
constexpr Bounds clients_bounds{.least = 1, .most = 1'000'000};
constexpr Bounds bytes_bounds{.least = 1024, .most = std::uint64_t{1} << 40};
constexpr Bounds partitions_bounds{.least = 1, .most = model::kafka::wire::max_partitions};

struct ServedBroker {
    std::string_view name;
    ServeOptions::Broker broker;
    std::uint16_t port;
};
constexpr std::array<ServedBroker, 4> served_brokers = {
    {{"redis", ServeOptions::Broker::redis, 6379},
     {"kafka", ServeOptions::Broker::kafka, 9092},
     {"rabbitmq", ServeOptions::Broker::rabbitmq, 5672},
     {"sqs", ServeOptions::Broker::sqs, 9324}}};

Configuration::Version version(const std::string& text) {
    using Version = Configuration::Version;
    if (text == "6.2") return Version::v6_2;
    if (text == "7.0") return Version::v7_0;
    if (text == "7.2") return Version::v7_2;
    if (text == "7.4") return Version::v7_4;
    throw UsageError(
        fmt::format("--redis-version: found '{}', allowed is one of 6.2, 7.0, 7.2, 7.4", text));
}

}  // namespace

ServeArguments::ServeArguments(Syntax command) {
    command.option("broker", "BROKER", broker_, "redis, kafka, rabbitmq or sqs (default redis)");
    command.option("--port", "N", port_, "TCP port; 0 picks a free one (default: see below)");
    command.option("--address", "IP", address_, "IP address to listen on (default 127.0.0.1)");
    command.flag("--allow-remote", remote_, "allow an address that other machines can reach");
    command.option(
        "--tls", "FILE", ca_file_,
        "also accept TLS, and write the certificate that clients must trust to this file");
    command.option("--max-memory", "BYTES", memory_,
                   "refuse more data than this (default 536870912)");
    command.option("--redis-version", "VERSION", version_, "6.2, 7.0, 7.2 or 7.4 (default 7.0)");
    command.option("--max-clients", "N", clients_, "maximum number of connections (default 10000)");
    command.option("--max-output", "BYTES", output_,
                   "disconnect a client with this much unread output (default 67108864)");
    command.option("--max-request", "BYTES", request_,
                   "maximum request size (default 1073741824; an argument has at most 536870912)");
    command.flag("--enable-debug-command", debug_, "allow the DEBUG command");
    command.option("--topic", "NAME[:N]", topics_,
                   "Kafka: create this topic, with N partitions; can be repeated");
    command.option("--partitions", "N", partitions_,
                   "Kafka: partitions of any other new topic (default 1)");
    command.option("--queue", "NAME", queues_,
                   "RabbitMQ and SQS: create this queue; can be repeated");
    command.option("--definitions", "FILE", definitions_, "RabbitMQ: load this definitions file");
    command.teach(help::after_serve);
}

void ServeArguments::choose_broker(ServeOptions& options) const {
    const std::string broker = broker_.value_or("redis");
    const auto* const served = std::ranges::find(served_brokers, broker, &ServedBroker::name);
    if (served == served_brokers.end())
        throw UsageError(fmt::format(
            "found '{}', allowed is redis, kafka, rabbitmq or sqs (see redeliver serve --help)",
            broker));
    const auto only_for = [&broker](std::string_view owner, std::string_view option,
                                    bool is_given) {
        if (is_given && broker != owner)
            throw UsageError(fmt::format("{} works only with 'serve {}'", option, owner));
    };
    only_for("redis", "--redis-version", version_.has_value());
    only_for("redis", "--max-clients", clients_.has_value());
    only_for("redis", "--max-output", output_.has_value());
    only_for("redis", "--max-request", request_.has_value());
    only_for("redis", "--enable-debug-command", debug_);
    only_for("kafka", "--topic", !topics_.empty());
    only_for("kafka", "--partitions", partitions_.has_value());
    only_for("rabbitmq", "--definitions", definitions_.has_value());
    if (!queues_.empty() && broker != "rabbitmq" && broker != "sqs")
        throw UsageError("--queue works only with 'serve rabbitmq' and 'serve sqs'");
    options.broker = served->broker;
    options.port = served->port;
}

model::kafka::wire::Settings ServeArguments::kafka_settings() const {
    namespace wire = model::kafka::wire;
    wire::Settings settings;
    if (partitions_)
        settings.default_partitions = static_cast<std::int32_t>(
            parse_number("--partitions", *partitions_, partitions_bounds));
    std::int32_t total = 0;
    for (const std::string& text : topics_) {
        const std::size_t colon = text.find(':');
        const std::string name = text.substr(0, colon);
        if (!wire::is_valid_topic_name(name))
            throw UsageError(
                fmt::format("--topic: found '{}', but {}", name, wire::topic_name_rule));
        std::int32_t partitions = settings.default_partitions;
        if (colon != std::string::npos)
            partitions = static_cast<std::int32_t>(
                parse_number("--topic", text.substr(colon + 1), partitions_bounds));
        if (!settings.topics.emplace(name, partitions).second)
            throw UsageError(fmt::format("--topic: '{}' is given twice", name));
        total += partitions;
        if (total > wire::max_partitions)
            throw UsageError(
                fmt::format("--topic: all topics together may have at most {} partitions",
                            wire::max_partitions));
    }
    return settings;
}

ServeOptions ServeArguments::options() const {
    ServeOptions options;
    auto& settings = options.settings;
    choose_broker(options);
    options.kafka = kafka_settings();
    options.queues = queues_;
    options.definitions = definitions_;
    options.ca_file = ca_file_;
    if (port_)
        options.port = static_cast<std::uint16_t>(parse_number("--port", *port_, port_bounds));
    if (address_) options.address = *address_;
    if (remote_) options.remote = ServeOptions::Remote::allowed;
    if (memory_) options.max_memory = parse_number("--max-memory", *memory_, bytes_bounds);
    settings.max_memory = options.kafka.max_memory = options.max_memory;
    if (version_) settings.server.version = version(*version_);
    if (clients_) settings.max_clients = parse_number("--max-clients", *clients_, clients_bounds);
    if (output_) settings.max_output = parse_number("--max-output", *output_, bytes_bounds);
    if (request_) {
        settings.limits.buffered_bytes = parse_number("--max-request", *request_, bytes_bounds);
        settings.limits.word_bytes =
            std::min(settings.limits.word_bytes, settings.limits.buffered_bytes);
    }
    if (debug_) settings.debug_command = model::redis::resp::Settings::DebugCommand::allowed;
    return options;
}

}  // namespace redeliver::cli
