// The same four calls in the words of each broker: send, take, acknowledge and give back.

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
#include "scenarios/own/rabbitmq.h"
#include "scenarios/own/redis.h"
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

/// A job that fails stays pending, until a worker claims it.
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
                batch = std::deque<Entry>()]() mutable -> std::optional<Delivery> {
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

/// A job that fails is read again, and so are those after it in its partition.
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
                batch = std::deque<kafka::ConsumerRecord>()]() mutable -> std::optional<Delivery> {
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

/// A job that fails gets a basic.nack.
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
        // Only the first start is late.
        if (const Duration left = sim::wall_start + settings_.bind_after - System::now(); left > 0s)
            System::sleep_for(left);
        return [this, channel = subscribe()]() mutable -> std::optional<Delivery> {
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
                [this, channel, message]() mutable {
                    system_.decided("ack", message.message);
                    return channel.ack(
                        message, settings_.ack == "multiple" ? Covers::multiple : Covers::one);
                },
                [this, channel, message]() mutable {
                    system_.decided("requeue", message.message);
                    channel.nack(message,
                                 settings_.requeues ? Settlement::requeue : Settlement::discard);
                }};
    }

    System& system_;
    const Settings& settings_;
    RabbitMq rabbit_;
};

/// A job that fails stays in flight, until its visibility timeout ends.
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
                batch = std::deque<sqs::Received>()]() mutable -> std::optional<Delivery> {
            const auto message = next_of(
                batch, [&] { return client.receive(static_cast<std::size_t>(settings_.batch)); });
            if (!message) return {};
            return Delivery{
                message->message, [&client, message] { return client.delete_message(*message); },
                [this, &client, &batch, message] {
                    if (settings_.releases) client.change_visibility(*message, 0s);
                    // The rest of its group must not overtake it.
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

}  // namespace

std::unique_ptr<Broker> make_broker(System& system, const Settings& settings) {
    // Reports need the same kinds of step, faults and rare paths for every value of a setting.
    for (const model::PartInfo* const part :
         {&model::redis_part(), &kafka::kafka_part(), &rabbitmq::rabbitmq_part(), &sqs::sqs_part()})
        own::declare_part(system, *part);
    if (settings.broker == "kafka") return std::make_unique<OnKafka>(system, settings);
    for (const auto& [name, meaning] : kafka::rare_paths)
        system.rare_path(std::string(name), std::string(meaning));

    if (settings.broker == "redis") return std::make_unique<OnRedis>(system, settings);
    if (settings.broker == "sqs") return std::make_unique<OnSqs>(system, settings);
    return std::make_unique<OnRabbitMq>(system, settings);
}

}  // namespace redeliver::jobs
