#include "scenarios/pipeline/read_servers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

#include "scenarios/pipeline/reading.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using enum BrokerKind;
using Kind = json::Value::Kind;
using Role = Section::Role;

json::Value member(std::string key, json::Value value) {
    value.key = std::move(key);
    return value;
}

Queue read_queue(Section& in, const std::string& name, BrokerKind broker) {
    Queue queue{.name = name};
    const Duration timeout = broker == kafka      ? 5min
                             : broker == rabbitmq ? 30min
                             : broker == pulsar   ? Duration{}
                                                  : 30s;
    in.set_applies(broker != rocketmq);
    queue.timeout = in.duration("timeout", timeout, broker == pulsar ? 0s : 1s,
                                "how long a handler may hold a message");
    if (broker == sqs && queue.timeout > 12h)
        in.reject("timeout", "found more than 12h, which is the most that SQS allows");
    in.set_applies(true);
    queue.attempts = in.number("attempts", 0, {0, 1000},
                               "the attempts before a message is dead-lettered; 0 is the broker's "
                               "default");
    if (broker == pulsar && queue.attempts == 1)
        in.reject("attempts", "found 1, but Pulsar dead-letters after 2 attempts at the earliest");
    queue.dead = in.name("dead");
    if (queue.dead.empty()) queue.dead = name + "-dead";
    in.set_role(Role::load);
    queue.is_dead_letter_queue = in.flag("dead_letters", false, "whether it holds dead letters");
    in.set_role(Role::choice);
    in.set_applies(is_one_of(broker, {kafka, rocketmq}));
    queue.partitions = in.number("partitions", 3, {1, 1000}, "Kafka, RocketMQ: its partitions");
    in.set_applies(broker != redis);
    queue.is_ordered = in.flag("ordered", broker == kafka,
                               "whether the messages of a key go to one handler at a time");
    in.set_applies(is_one_of(broker, {kafka, sqs, pulsar}));
    const Duration delay = in.duration("retry_delay",
                                       broker == kafka    ? 1s
                                       : broker == pulsar ? 1min
                                                          : queue.timeout,
                                       {}, "Kafka, SQS, Pulsar: from a nack to the next delivery");
    if (broker != sqs || in.take("retry_delay") != nullptr) queue.retry_delay = delay;
    return queue;
}

}  // namespace

bool is_one_of(BrokerKind broker, std::initializer_list<BrokerKind> some) {
    return std::ranges::count(some, broker) > 0;
}

bool is_server_name(std::string_view name) {
    constexpr auto nodes = std::to_array<std::string_view>(
        {"postgres", "redis", "rabbitmq", "sqs", "rocketmq", "pulsar", "controller", "outside",
         "operator", "leader", "follower", "coordinator", inbox_table});
    return std::ranges::contains(nodes, name);
}

json::Value broker_object(const json::Value& broker) {
    if (broker.kind != Kind::text) return broker;
    return {.kind = Kind::object,
            .line = broker.line,
            .key = broker.key,
            .children = {member("kind", broker)}};
}

void read_broker(Section& in, Broker& broker) {
    in.reader().require({"kind"});
    in.set_role(Role::load);
    broker.kind = static_cast<BrokerKind>(
        in.word("kind", 2, {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"},
                "the broker of all queues"));
    in.set_role(Role::choice);
    in.set_applies(broker.kind == rabbitmq);
    broker.confirms = in.word("confirms", 1, {"false", "true"},
                              "RabbitMQ: whether a publish waits for its confirm", {"false"}) == 1;
    in.set_applies(is_one_of(broker.kind, {kafka, rocketmq}));
    broker.flushes = in.word("flush", 0, {"async", "sync"},
                             "Kafka, RocketMQ: whether a message is flushed before it is confirmed",
                             {"async"}) == 1;
    in.set_applies(broker.kind == kafka);
    broker.brokers = in.number("brokers", 3, {1, 9}, "Kafka: brokers; up to three hold a replica");
    const std::uint32_t replicas = std::min(broker.brokers, 3U);
    broker.acks = in.word("acks", 0, {"all", "1", "0"}, "Kafka: acks", {"1", "0"});
    broker.min_insync_replicas = in.number("min_insync_replicas", std::min(replicas, 2U),
                                           {1, replicas}, "Kafka: min.insync.replicas");
    broker.protocol = in.word("rebalance", 0, {"eager", "cooperative", "consumer"},
                              "Kafka: how a group moves partitions; consumer is KIP-848");
    broker.session_timeout = in.duration("session_timeout", 45s, 6s, "Kafka: session.timeout.ms");
    broker.metadata_age = in.duration("metadata_age", 5min, 1s, "Kafka: metadata.max.age.ms");
    broker.delivery_timeout =
        in.duration("delivery_timeout", 2min, 1s, "Kafka: delivery.timeout.ms");
    broker.buffer = in.number("buffer", 100'000, {1, 100'000'000},
                              "Kafka: the unsent records that fit into buffer.memory");
    broker.max_block = in.duration("max_block", 1min, {}, "Kafka: max.block.ms");
}

void read_queues(Section& in, Design& design) {
    const BrokerKind broker = design.broker.kind;
    std::vector<Queue> all;
    in.each_named("queues", [&](Section& queues, const std::string& name) {
        if (name == "request") queues.reject(name, "found \"request\", which is a trigger's name");
        queues.object(name, [&](Section& inner) {
            all.push_back(read_queue(inner, name, broker));
            if (all.back().dead == name)
                inner.reject("dead", "found the queue itself; name another one");
        });
    });
    // Create each queue that is named under `dead` but has no entry of its own in `queues`.
    const std::size_t written = all.size();
    for (std::size_t each = 0; each < written; ++each) {
        const Queue source = all[each];
        if (source.dead == source.name + "-dead") continue;
        if (find_named(all, source.dead) == nullptr)
            in.stand_in("queues/" + source.dead, json::object_value(), false, [&](Section& inner) {
                all.push_back(read_queue(inner, source.dead, broker));
            });
        Queue& dead = *find_named(all, source.dead);
        dead.is_dead_letter_queue = true;
        // On SQS, a dead-letter queue must have the same type (FIFO or standard) as its source. On
        // RocketMQ, a dead-letter topic has one partition.
        if (broker == sqs) dead.is_ordered = source.is_ordered;
        if (broker == rocketmq) dead.partitions = 1;
    }
    for (const Queue& source : all)
        if (const Queue* const dead = find_named(all, source.dead);
            broker == sqs && dead != nullptr && dead->is_dead_letter_queue &&
            dead->is_ordered != source.is_ordered)
            design.warnings.push_back(fmt::format(
                R"({} and its dead-letter queue {} differ in "ordered", which SQS does not allow; )"
                R"(the order of the keys in "queues" chose the type of {})",
                source.name, dead->name, dead->name));
    for (Queue& queue : all)
        (queue.is_dead_letter_queue ? design.unused_queues : design.queues)
            .push_back(std::move(queue));
}

void read_users(Section& in, Design& design) {
    in.object("users", [&](Section& inner) {
        inner.set_role(Role::load);
        design.user_timeout = inner.duration("timeout", 30s, 10ms, "how long a user waits");
        design.user_tries =
            inner.number("tries", 0, {0, 1000}, "how often a user asks; 0 means until the reply");
    });
}

void read_database(Section& in, Design& design) {
    design.database_timeout =
        in.duration("timeout", 5s, 10ms, "how long a handler waits for a statement");
    design.replicates_synchronously =
        in.word("replication", 0, {"asynchronous", "synchronous"},
                "whether a commit waits for the standby, so that a failover loses nothing",
                {"asynchronous"}) == 1;
}

Performance read_performance(Section& in, Duration usual_time) {
    in.set_role(Role::load);
    return {.time = in.distribution("time", sim::fixed(usual_time), "how long a request takes"),
            .failures_per_million = in.share("fails", "the requests that fail without an effect"),
            .capacity = in.number("capacity", 0, {0, 1000},
                                  "the requests that it serves at a time; 0 means no limit"),
            .refuses = in.word("overload", 0, {"queue", "refuse"},
                               "what happens to a request beyond the capacity") == 1};
}

void join_group(Section& in, Design& design, Handler& handler, const std::string& name) {
    const BrokerKind broker = design.broker.kind;
    handler.queue = queue_named(in, "on", name, design);
    Queue& queue = design.queues[handler.queue];
    handler.group = in.name("group");
    if (handler.group.empty()) handler.group = queue.name + "_workers";
    in.list_setting("group", "a name", "its consumer group");
    if (std::ranges::count(queue.groups, handler.group) == 0) queue.groups.push_back(handler.group);
    if (queue.groups.size() > 1 && is_one_of(broker, {rabbitmq, sqs}))
        in.reject("group",
                  "found a second group, but all handlers of a RabbitMQ or SQS queue "
                  "share its messages; publish to a second queue");
    for (const Queue& other : design.queues)
        if (&other != &queue && std::ranges::count(other.groups, handler.group) > 0)
            in.reject("group", fmt::format("found \"{}\", which reads {} already; a group has one "
                                           "queue",
                                           handler.group, other.name));
    if (broker == sqs && handler.batch > 10)
        in.reject("batch", fmt::format("found {}, but SQS returns at most 10", handler.batch));
}

}  // namespace redeliver::pipeline
