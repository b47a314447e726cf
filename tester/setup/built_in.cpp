#include "tester/setup/built_in.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <stdexcept>
#include <utility>

#include "bridge/scram.h"
#include "model/kafka/wire/faults.h"
#include "model/kafka/wire/protocol.h"
#include "model/kafka/wire/settings.h"
#include "model/rabbitmq/wire/faults.h"
#include "model/rabbitmq/wire/protocol.h"
#include "model/redis/wire/built_in_backend.h"
#include "model/redis/wire/faults.h"
#include "model/redis/wire/protocol.h"
#include "model/sqs/wire/faults.h"
#include "model/sqs/wire/protocol.h"
#include "scenarios/json/units.h"
#include "tester/evidence/server_faults.h"
#include "tester/setup/application.h"
#include "tester/setup/hosts.h"
#include "tester/world/servers/http_stub.h"
#include "tester/world/servers/real_redis.h"
#include "tester/world/servers/schema_registry.h"
#include "tester/world/stores/store.h"

namespace redeliver::tester {
namespace {

namespace kafka = model::kafka::wire;
namespace rabbitmq = model::rabbitmq::wire;
namespace redis = model::redis::wire;
namespace sqs = model::sqs::wire;

std::vector<kafka::TopicOption> topics_of(const Setup& setup) {
    constexpr std::uint64_t most_partitions = 100;
    constexpr std::size_t most_topics = 100;
    if (setup.topics.size() > most_topics)
        throw std::invalid_argument(fmt::format("--topic: found {} topics, expected at most {}",
                                                setup.topics.size(), most_topics));
    std::vector<kafka::TopicOption> topics;
    for (const std::string& text : setup.topics) {
        const auto colon = text.find(':');
        kafka::TopicOption& topic = topics.emplace_back(kafka::TopicOption{text.substr(0, colon)});
        if (!kafka::is_valid_topic_name(topic.name))
            throw std::invalid_argument(
                fmt::format("--topic: found '{}', expected NAME or NAME:PARTITIONS; {}", text,
                            kafka::topic_name_rule));
        if (colon != std::string::npos)
            topic.partitions = static_cast<std::int32_t>(scenarios::json::option_number(
                "--topic", text.substr(colon + 1), 1, most_partitions));
    }
    return topics;
}

void add_servers_of_worker(const Options& options, std::vector<ServerSpec>& servers) {
    servers.push_back({"schema registry", [](const Attend&) { return schema_registry(); }});
    if (!options.setup.is_redis()) return servers.push_back(built_in_broker("redis", options));
    for (const char* const name : {"kafka", "rabbitmq"})
        servers.push_back(built_in_broker(name, options));
}

/// The variables of all built-in brokers that the shell or the env file sets, with an address at
/// which nothing listens. Without the sandbox, nothing else keeps a program from a real broker.
std::map<std::string, std::string> closed_broker_addresses(const Options& options) {
    constexpr std::uint16_t closed_port = 1;
    std::map<std::string, std::string> variables = schema_registry()->environment(closed_port);
    for (const char* const name : {"redis", "kafka", "rabbitmq", "sqs"})
        variables.merge(
            built_in_broker(name, {.setup = {.broker = name}}).start({})->environment(closed_port));
    std::erase_if(variables, [&](const auto& variable) {
        return std::getenv(variable.first.c_str()) == nullptr &&
               std::ranges::count(options.variables, variable.first, &EnvVariable::name) == 0;
    });
    return variables;
}

}  // namespace

ServerSpec built_in_broker(std::string_view name, const Options& options) {
    const Setup& setup = options.setup;
    if (name == "kafka") {
        const kafka::Options own = {topics_of(setup), setup.has_groups(),
                                    bridge::scram_from_environment()};
        return {"Kafka", [=](const Attend&) { return kafka::kafka_protocol(own); },
                kafka::faults::table};
    }
    if (name == "rabbitmq") {
        const rabbitmq::Options own = {.queues = setup.queues,
                                       .definitions = options.definitions_text,
                                       .is_chosen = setup.broker == name,
                                       .has_tested_clients = setup.is_application(),
                                       .has_own_publishers = setup.has_own_work()};
        return {"RabbitMQ", [=](const Attend&) { return rabbitmq::rabbitmq_protocol(own); },
                rabbitmq::faults::table};
    }
    if (name == "sqs")
        return {"SQS", [=](const Attend&) { return sqs::sqs_protocol({.queues = setup.queues}); },
                sqs::faults::table};
    if (name != "redis")
        throw std::invalid_argument(
            fmt::format("--broker: found '{}', expected redis, kafka, rabbitmq or sqs", name));
    const auto start = [=](const Attend& attend, Sandbox* sandbox = nullptr) {
        return std::make_unique<redis::RedisProtocol>(
            setup.redis ? real_redis_backend(attend, sandbox) : redis::built_in_backend(),
            redis::RedisProtocol::Options{
                .stream = setup.stream,
                .publishes = !setup.publish && !setup.has_own_work() && setup.is_redis()});
    };
    return {.name = "Redis", .start = start, .faults = redis::faults::table, .start_inside = start};
}

void check_servers(Options& options) {
    Setup& setup = options.setup;
    if (!topics_of(setup).empty() && !setup.broker) setup.broker = "kafka";
    if ((!setup.queues.empty() || setup.definitions) && !setup.broker) setup.broker = "rabbitmq";
    const ServerSpec broker = built_in_broker(setup.broker.value_or("redis"), options);
    const bool has_queues = !setup.is_redis() && !setup.is_kafka();
    try {
        if (has_queues) broker.start({});
    } catch (const std::invalid_argument& error) {
        const bool names_file = setup.definitions && setup.broker == "rabbitmq";
        throw std::invalid_argument(
            fmt::format("{}: {}", names_file ? *setup.definitions : "--queue", error.what()));
    }
    if (!has_queues && !setup.queues.empty())
        throw std::invalid_argument("--queue: this option needs --broker rabbitmq or --broker sqs");
    if (setup.definitions && setup.broker != "rabbitmq")
        throw std::invalid_argument("--definitions: this option needs --broker rabbitmq");
    if (!setup.allowed_ports.empty() && !setup.has_sandbox())
        throw std::invalid_argument(
            "--allow-port: this option cannot be combined with --no-isolation, which allows every "
            "port");
    constexpr std::uint64_t highest_port = 65'535;
    for (const std::string& port : setup.allowed_ports)
        scenarios::json::option_number("--allow-port", port, 1, highest_port);
}

namespace {

bool asks_for_silence(const Options& options) {
    return options.replayed || std::ranges::count(options.with, Fault::silent_connection) > 0 ||
           std::ranges::count(options.only, Fault::silent_connection) > 0;
}

}  // namespace

Topology topology_of(const Options& options) {
    const Setup& setup = options.setup;
    const ServerSpec broker = built_in_broker(setup.broker.value_or("redis"), options);
    Topology topology = {.services = {{.command = options.command,
                                       .replicas = setup.workers,
                                       .broker = broker.name}},
                         .servers = {broker, {.name = "HTTP", .faults = http_stub_faults()}},
                         .entry = broker.name,
                         .is_entry_guessed = !setup.broker && !setup.is_application(),
                         // These could lead a worker to the real service.
                         .hidden_variables = setup.broker == "sqs" ? "AWS_" : ""};
    std::ranges::move(further_servers(options), std::back_inserter(topology.servers));
    if (setup.is_application()) {
        topology.services = services_of(options);
        for (Service& service : topology.services) service.broker = broker.name;
        topology.servers.push_back(
            {"schema registry", [](const Attend&) { return schema_registry(); }});
        for (const char* const name : {"redis", "kafka", "rabbitmq"})
            if (ServerSpec other = built_in_broker(name, options); other.name != broker.name)
                topology.servers.emplace_back(std::move(other)).is_broker = true;
    } else {
        add_servers_of_worker(options, topology.servers);
    }
    topology.has_open_ends = !options.replayed || options.replayed->has_open_ends;
    topology.may_share_group = !options.replayed || options.replayed->has_one_group;
    topology.silences_all_steps = asks_for_silence(options);
    // PGHOSTADDR and PGSERVICE would win over the address of the copy.
    for (const EnvVariable& each : options.variables)
        if (each.name != "PGHOSTADDR" && each.name != "PGSERVICE" &&
            (topology.hidden_variables.empty() ||
             !each.name.starts_with(topology.hidden_variables)))
            topology.variables.push_back(each);
    if (!setup.has_sandbox()) topology.closed_addresses = closed_broker_addresses(options);
    topology.hosts = hosts_of(options, topology);
    std::set<std::string> vendors;
    for (const Host& host : topology.hosts)
        if (host.server == "HTTP") vendors.insert(host.name);
    topology.servers[1].start =
        [answer = setup.answer.value_or(default_stub_answer), answers = options.answers, vendors,
         rules = RepeatRules{setup.claims, !setup.compares_data()}](const Attend&) {
            return http_stub(answer, answers, vendors, rules);
        };
    return topology;
}

}  // namespace redeliver::tester
