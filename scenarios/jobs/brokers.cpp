// An adapter for each of the six brokers. See `Broker` and `Delivery` in jobs.h for the interface.

#include <algorithm>
#include <chrono>
#include <deque>
#include <iterator>
#include <utility>
#include <vector>

#include "model/kafka/part/info.h"
#include "model/redis/part/info.h"
#include "scenarios/jobs/jobs.h"
#include "scenarios/own/absent_part.h"
#include "scenarios/own/kafka.h"
#include "scenarios/own/pulsar.h"
#include "scenarios/own/rabbitmq.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/rocketmq.h"
#include "scenarios/own/sqs.h"

namespace redeliver::jobs {

namespace {

using namespace std::chrono_literals;

/// Takes the first message of a batch, and fetches a new batch if none is left.
template <class Message, class Fetch>
std::optional<Message> next_of(std::deque<Message>& batch, const Fetch& fetch) {
    if (batch.empty()) std::ranges::move(fetch(), std::back_inserter(batch));
    if (batch.empty()) return {};
    Message first = std::move(batch.front());
    batch.pop_front();
    return first;
}

/// Redis Streams: a job that fails stays pending until a worker claims it.
class OnRedis final : public Broker {
public:
    OnRedis(System& system, const Settings& settings)
        : system_(system), settings_(settings), redis_(system) {}

    Send sender() override {
        return [this, client = redis_.client()](const Arrival& job) mutable {
            const auto id = client.add(group_.stream, {{"job", system_.name_of(job.id)}});
            return id.arrived() && !id.value().empty();
        };
    }

    Take consumer(const std::string& name) override {
        RedisClient client = redis_.client();
        while (!client.create(group_).arrived()) System::sleep_for(1s);
        return [this, name, client,
                batch = std::deque<Entry>()] mutable -> std::optional<Delivery> {
            const auto entry = next_of(batch, [&] { return fetch(client, name); });
            if (!entry || entry->fields.empty()) return {};
            return Delivery{system_.message_named(entry->about()).value(), [this, &client, entry] {
                                return client.acknowledge(group_, *entry).arrived();
                            }};
        };
    }

private:
    std::vector<Entry> fetch(RedisClient& client, const std::string& name) const {
        auto entries = client.claim(group_, name, settings_.timeout, settings_.batch);
        if (entries.arrived() && entries->empty())
            entries = client.read(group_, name, settings_.batch);
        // A failover can lose the group, and the client does not report NOGROUP.
        if (entries.arrived() && entries->empty()) client.create(group_);
        if (entries.arrived()) return std::move(entries.value());
        System::sleep_for(1s);
        return {};
    }

    System& system_;
    const Settings& settings_;
    Redis redis_;
    Group group_{"jobs"};
};

/// Kafka: a job that fails is read again, and so are those after it in its partition.
class OnKafka final : public Broker {
public:
    OnKafka(System& system, const Settings& settings)
        : settings_(settings),
          kafka_(system,
                 {.brokers = 1,
                  .topics = {{.name = "jobs",
                              .replication_factor = 1,
                              .config = {.min_insync_replicas = 1, .flush_messages = 1}}}}) {}

    Send sender() override {
        return [producer = std::make_shared<kafka::Producer>(kafka_, kafka::ProducerConfig{})](
                   const Arrival& job) {
            return producer->send("jobs", {.key = std::to_string(job.key), .message = job.id})
                .get()
                .ok();
        };
    }

    Take consumer(const std::string&) override {
        const auto client = std::make_shared<kafka::Consumer>(
            kafka_, kafka::ConsumerConfig{.group = "workers",
                                          .auto_commit = kafka::AutoCommit::off,
                                          .auto_offset_reset = kafka::OffsetReset::earliest,
                                          .max_poll_records = settings_.batch,
                                          .max_poll_interval = settings_.timeout});
        client->subscribe({"jobs"});
        return [client,
                batch = std::deque<kafka::ConsumerRecord>()] mutable -> std::optional<Delivery> {
            const auto record = next_of(batch, [&] { return client->poll(1s); });
            if (!record) return {};
            const kafka::TopicPartition partition = record->partition;
            const kafka::Offset offset = record->offset;
            return Delivery{
                record->record->message,
                [=] {
                    return client->commit({{partition, offset + 1}}) == kafka::Error::none;
                },
                [=, &batch] {
                    client->seek(partition, offset);
                    std::erase_if(batch,
                                  [&](const auto& each) { return each.partition == partition; });
                }};
        };
    }

private:
    const Settings& settings_;
    Kafka kafka_;
};

/// RabbitMQ: a job that fails gets a basic.nack, except with `ack=auto`.
class OnRabbitMq final : public Broker {
public:
    OnRabbitMq(System& system, const Settings& settings)
        : system_(system), settings_(settings), rabbit_(system, definitions()) {}

    Send sender() override {
        return [this, channel = rabbit_.channel()](const Arrival& job) mutable {
            if (!channel.is_open()) channel = rabbit_.channel();
            system_.decided(settings_.confirms ? "mandatory" : "confirms", job.id);
            return channel.publish(job.id, {.exchange = "work", .routing_key = "job"},
                                   {settings_.confirms, settings_.is_mandatory}) ==
                   rabbitmq::Published::sent;
        };
    }

    Take consumer(const std::string&) override {
        // Delay the worker until `bind_after` into the trial. A later restart does not wait again.
        if (const Duration left = sim::wall_start + settings_.bind_after - System::now(); left > 0s)
            System::sleep_for(left);
        return [this, channel = subscribe()] mutable -> std::optional<Delivery> {
            if (const auto message = channel.next()) return delivery_of(channel, *message);
            System::sleep_for(1s);
            channel = subscribe();
            return {};
        };
    }

private:
    static rabbitmq::Definitions::Binding binding() { return {"work", "jobs", "job"}; }

    rabbitmq::Definitions definitions() const {
        using rabbitmq::QueueType;
        const rabbitmq::QueueSettings queue{
            .type = settings_.is_quorum ? QueueType::quorum : QueueType::classic,
            .arguments = {.dead_letter_exchange = "dead", .consumer_timeout = settings_.timeout}};
        rabbitmq::Definitions all{
            .exchanges = {{"work"}},
            .queues = {{"jobs", queue}, {.name = "jobs.dead", .holds_dead_letters = true}}};
        if (settings_.bind_after == 0s) all.bindings.push_back(binding());
        if (settings_.has_dead_letter_exchange) {
            all.exchanges.push_back({"dead", {.type = rabbitmq::ExchangeType::fanout}});
            all.bindings.push_back({"dead", "jobs.dead"});
        }
        return all;
    }

    rabbitmq::Channel subscribe() {
        rabbitmq::Channel channel = rabbit_.channel();
        if (settings_.bind_after > 0s) channel.bind(binding());
        channel.consume({.queue = "jobs",
                         .prefetch = static_cast<std::uint32_t>(settings_.batch),
                         .is_auto_ack = settings_.ack == "auto"});
        return channel;
    }

    Delivery delivery_of(rabbitmq::Channel channel, const rabbitmq::Received& message) {
        using rabbitmq::Covers;
        using rabbitmq::Settlement;
        if (settings_.ack == "auto") return {message.message, [] { return true; }};
        return {message.message,
                [this, channel, message] mutable {
                    system_.decided("ack", message.message);
                    return channel.ack(
                        message, settings_.ack == "multiple" ? Covers::multiple : Covers::one);
                },
                [this, channel, message] mutable {
                    system_.decided("requeue", message.message);
                    channel.nack(message,
                                 settings_.requeues ? Settlement::requeue : Settlement::discard);
                }};
    }

    System& system_;
    const Settings& settings_;
    RabbitMq rabbit_;
};

/// SQS: a job that fails stays in flight until its visibility timeout ends. With the setting
/// `release`, it becomes visible at once.
class OnSqs final : public Broker {
public:
    OnSqs(System& system, const Settings& settings)
        : system_(system), settings_(settings), sqs_(system, {options()}) {}

    Send sender() override {
        return [this, client = sqs_.client(name("jobs"))](const Arrival& job) mutable {
            const std::string key = std::to_string(job.key);
            return client.send(
                job.id, {.body = key, .group = key, .deduplication_id = system_.name_of(job.id)});
        };
    }

    Take consumer(const std::string&) override {
        return [this, client = sqs_.client(name("jobs")),
                batch = std::deque<sqs::Received>()] mutable -> std::optional<Delivery> {
            const auto message = next_of(
                batch, [&] { return client.receive(static_cast<std::size_t>(settings_.batch)); });
            if (!message) return {};
            return Delivery{
                message->message, [&client, message] { return client.delete_message(*message); },
                [this, &client, &batch, message] {
                    if (settings_.releases) client.change_visibility(*message, 0s);
                    // In a FIFO queue, drop the fetched jobs of the same message group, so that
                    // they cannot overtake the failed job.
                    if (!settings_.is_fifo) return;
                    std::erase_if(batch,
                                  [&](const auto& each) { return each.body == message->body; });
                }};
        };
    }

private:
    std::string name(const std::string& stem) const {
        return settings_.is_fifo ? stem + ".fifo" : stem;
    }

    sqs::QueueOptions options() const {
        const auto limit = static_cast<std::uint32_t>(settings_.max_receive_count);
        return {name("jobs"),
                {.is_fifo = settings_.is_fifo,
                 .visibility_timeout = settings_.timeout,
                 .dead_letter_queue = limit == 0 ? "" : name("jobs-dead"),
                 .max_receive_count = limit}};
    }

    System& system_;
    const Settings& settings_;
    Sqs sqs_;
};

/// RocketMQ: a job that fails is sent back for a delayed retry. An orderly listener suspends its
/// queue instead.
class OnRocketMq final : public Broker {
public:
    OnRocketMq(System& system, const Settings& settings)
        : system_(system),
          settings_(settings),
          rocket_(system, {.topics = {{.name = "jobs", .queues = 2}},
                           .groups = {{"workers", "jobs"}},
                           .flush = settings.flushes_synchronously ? rocketmq::Flush::sync
                                                                   : rocketmq::Flush::async,
                           .disk_stall = settings.disk_stall}) {}

    Send sender() override {
        return [this, producer = rocket_.producer()](const Arrival& job) mutable {
            const auto status = producer.send(job.id, {.topic = "jobs", .sharding_key = job.key});
            if (status != rocketmq::SendStatus::flush_disk_timeout)
                return status == rocketmq::SendStatus::ok;
            system_.decided("check_send_status", job.id);
            return !settings_.checks_send_status;
        };
    }

    Take consumer(const std::string&) override {
        rocketmq::ConsumerOptions options{.group = "workers"};
        if (settings_.is_orderly) options.listener = rocketmq::Listener::orderly;
        if (settings_.max_reconsume_times > 0)
            options.max_reconsume_times = static_cast<std::uint32_t>(settings_.max_reconsume_times);
        return [client = rocket_.consumer(options)] mutable -> std::optional<Delivery> {
            const auto job = client.take();
            if (!job) return {};
            return Delivery{job->message, [&client, job] { return client.succeed(*job); },
                            [&client, job] { client.fail(*job); }};
        };
    }

    Duration longest_wait() const override {
        return rocketmq::Options{}.consumer_timeout + settings_.disk_stall;
    }

private:
    System& system_;
    const Settings& settings_;
    RocketMq rocket_;
};

/// Pulsar: a job that fails gets a negative acknowledgement, except with `retry_in_place`.
class OnPulsar final : public Broker {
public:
    OnPulsar(System& system, const Settings& settings)
        : system_(system), settings_(settings), pulsar_(system, subscriptions()) {}

    Send sender() override {
        return [this, producer = pulsar_.producer("jobs")](const Arrival& job) mutable {
            return producer.send(
                job.id, {.key = std::to_string(job.key), .deliver_after = settings_.deliver_after});
        };
    }

    Take consumer(const std::string&) override {
        const pulsar::ConsumerOptions options{
            .topic = "jobs",
            .subscription = "workers",
            .receiver_queue_size = static_cast<std::size_t>(settings_.batch - 1),
            .ack_timeout = settings_.has_ack_timeout ? settings_.timeout : 0s,
            .negative_ack_delay = settings_.negative_ack_delay,
            .max_redeliver_count = static_cast<std::uint32_t>(settings_.max_redeliver_count)};
        return [this, client = pulsar_.consumer(options),
                dead_letters =
                    pulsar_.producer(dead_letter_topic)] mutable -> std::optional<Delivery> {
            const pulsar::Received job = client.receive();
            return Delivery{job.message,
                            [this, &client, job] {
                                if (settings_.ack != "cumulative") return client.acknowledge(job);
                                system_.decided("ack", job.message);
                                return client.acknowledge_cumulative(job);
                            },
                            [&client, job] { client.negative_acknowledge(job); },
                            [&client, &dead_letters, job] {
                                if (dead_letters.send(job.message, {}))
                                    client.acknowledge(job);
                                else
                                    client.negative_acknowledge(job);
                            }};
        };
    }

    Duration longest_wait() const override {
        return std::max(pulsar::keep_alive_timeout, settings_.negative_ack_delay);
    }

private:
    static constexpr const char* dead_letter_topic = "jobs-workers-DLQ";

    std::vector<pulsar::SubscriptionOptions> subscriptions() const {
        using enum pulsar::SubscriptionType;
        const std::string& name = settings_.subscription_type;
        const auto type = name == "exclusive"  ? exclusive
                          : name == "failover" ? failover
                          : name == "shared"   ? shared
                                               : key_shared;
        std::vector<pulsar::SubscriptionOptions> all{{"jobs", "workers", type}};
        if (settings_.has_dead_letter_subscription)
            all.push_back(
                {.topic = dead_letter_topic, .name = "operators", .holds_dead_letters = true});
        return all;
    }

    System& system_;
    const Settings& settings_;
    Pulsar pulsar_;
};

}  // namespace

std::unique_ptr<Broker> make_broker(System& system, const Settings& settings) {
    // Declare every broker, even an unused one: reports need the same kinds of step, faults and
    // rare paths whatever the settings are.
    for (const model::PartInfo* const part :
         {&model::redis_part(), &kafka::kafka_part(), &rabbitmq::rabbitmq_part(), &sqs::sqs_part(),
          &rocketmq::rocketmq_part(), &pulsar::pulsar_part()})
        own::declare_part(system, *part);
    if (settings.broker == "kafka") return std::make_unique<OnKafka>(system, settings);
    for (const auto& [name, meaning] : kafka::rare_paths)
        system.rare_path(std::string(name), std::string(meaning));

    if (settings.broker == "redis") return std::make_unique<OnRedis>(system, settings);
    if (settings.broker == "sqs") return std::make_unique<OnSqs>(system, settings);
    if (settings.broker == "rocketmq") return std::make_unique<OnRocketMq>(system, settings);
    if (settings.broker == "pulsar") return std::make_unique<OnPulsar>(system, settings);
    return std::make_unique<OnRabbitMq>(system, settings);
}

}  // namespace redeliver::jobs
