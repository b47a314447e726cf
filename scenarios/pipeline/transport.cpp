// Implements a pipeline's queues on RabbitMQ, SQS, RocketMQ and Pulsar.

#include "scenarios/pipeline/transport.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <optional>
#include <utility>

#include "scenarios/own/pulsar.h"
#include "scenarios/own/rabbitmq.h"
#include "scenarios/own/rocketmq.h"
#include "scenarios/own/sqs.h"
#include "scenarios/pipeline/pooled_publisher.h"

#include <fmt/format.h>

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;

constexpr std::string_view child_prefix = "child ";

/// The RabbitMQ queue in which a delayed message waits until its TTL ends. The message is then
/// dead-lettered to the real queue. Each delay has its own queue, so that a long delay does not
/// hold up a short one.
rabbitmq::Definitions::Queue waiting_queue(const Queue& queue, Duration delay) {
    return {fmt::format("{}.wait.{}ms", queue.name,
                        std::chrono::ceil<std::chrono::milliseconds>(delay).count()),
            {.type = rabbitmq::QueueType::quorum,
             .arguments = {.message_ttl = delay,
                           .dead_letter_exchange = "",
                           .dead_letter_routing_key = queue.name}}};
}

/// Each queue in Design::queues becomes a quorum queue with a dead-letter exchange.
class OnRabbitMq final : public Transport {
public:
    OnRabbitMq(System& system, const Design& design)
        : design_(design), rabbit_(system, definitions()) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<rabbitmq::Channel>>(
            design_, [this](const Queue&) { return rabbit_.channel(); },
            [this](rabbitmq::Channel& channel, const Outgoing& sent) {
                if (!channel.is_open()) channel = rabbit_.channel();
                const Queue& queue = design_.queues[sent.queue];
                std::string target = queue.name;
                if (sent.after > 0s) {
                    const rabbitmq::Definitions::Queue waiting = waiting_queue(queue, sent.after);
                    if (!queue.delays.contains(sent.after)) rabbit_.define(waiting);
                    target = waiting.name;
                }
                return channel.publish(sent.message, {.routing_key = target, .body = sent.body},
                                       {.confirms = design_.broker.confirms}) ==
                       rabbitmq::Published::sent;
            });
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string&) override {
        return std::make_unique<Member>(
            rabbit_, rabbitmq::Consume{design_.queues[handler.queue].name, handler.batch});
    }
    Duration longest_wait() const override { return rabbitmq::heartbeat_timeout; }

private:
    class Member final : public Consumer {
    public:
        Member(RabbitMq& rabbit, rabbitmq::Consume how) : rabbit_(rabbit), how_(std::move(how)) {
            channel_.consume(how_);
        }

        void fetch(std::vector<Item>& batch) override {
            if (auto next = channel_.next()) {
                message_ = *std::move(next);
                return batch.push_back(item_in(message_.message, message_.body));
            }
            System::sleep_for(1s);
            channel_ = rabbit_.channel();
            channel_.consume(how_);
        }
        std::string body(std::size_t) const override { return message_.body; }
        void ack(std::span<const std::size_t>) override { channel_.ack(message_); }
        void nack(std::size_t) override { channel_.nack(message_, rabbitmq::Settlement::requeue); }
        std::uint32_t attempt(std::size_t) override { return message_.deliveries; }

    private:
        RabbitMq& rabbit_;
        rabbitmq::Consume how_;
        rabbitmq::Channel channel_ = rabbit_.channel();
        rabbitmq::Received message_;
    };

    rabbitmq::Definitions definitions() const {
        rabbitmq::Definitions all{.exchanges = {{"dead"}}};
        for (const Queue& queue : design_.queues) {
            rabbitmq::QueueSettings settings{.type = rabbitmq::QueueType::quorum,
                                             .has_single_active_consumer = queue.is_ordered,
                                             .arguments = {.dead_letter_exchange = "dead",
                                                           .dead_letter_routing_key = queue.dead,
                                                           .consumer_timeout = queue.timeout}};
            if (queue.attempts > 0) settings.arguments.delivery_limit = queue.attempts - 1;
            all.queues.push_back({queue.name, settings, queue.is_final && queue.groups.empty()});
            if (queue.is_dead_letter_queue)
                all.bindings.push_back({"dead", queue.name, queue.name});
            for (const Duration delay : queue.delays)
                all.queues.push_back(waiting_queue(queue, delay));
            if (find_named(design_.queues, queue.dead) != nullptr ||
                find_named(all.queues, queue.dead) != nullptr)
                continue;
            all.queues.push_back({.name = queue.dead, .holds_dead_letters = true});
            all.bindings.push_back({"dead", queue.dead, queue.dead});
        }
        return all;
    }

    const Design& design_;
    RabbitMq rabbit_;
};

class OnSqs final : public Transport {
public:
    OnSqs(System& system, const Design& design)
        : system_(system), design_(design), sqs_(system, options()) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<sqs::Client>>(
            design_, [this](const Queue& queue) { return client_of(queue); },
            [this](sqs::Client& client, const Outgoing& sent) {
                // SQS refuses an empty body.
                return client.send(
                    sent.message,
                    {.body = sent.body.empty() ? sent.key : sent.body,
                     .group = sent.key,
                     .deduplication_id = sent.deduplication_id.empty()
                                             ? system_.name_of(sent.message) + sent.body
                                             : sent.deduplication_id},
                    sent.after > 0s ? std::optional(sent.after) : std::nullopt);
            });
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string&) override {
        return std::make_unique<Member>(*this, design_.queues[handler.queue], handler.batch);
    }

private:
    class Member final : public Consumer {
    public:
        Member(OnSqs& broker, const Queue& queue, std::size_t count)
            : broker_(broker), queue_(queue), count_(count) {}

        void fetch(std::vector<Item>& batch) override {
            messages_ = client_.receive(count_);
            for (const sqs::Received& each : messages_)
                batch.push_back(item_in(each.message, each.body));
        }
        std::string body(std::size_t position) const override { return messages_[position].body; }
        void ack(std::span<const std::size_t> positions) override {
            for (const std::size_t each : positions) client_.delete_message(messages_[each]);
        }
        void nack(std::size_t position) override {
            if (queue_.retry_delay)
                client_.change_visibility(messages_[position], *queue_.retry_delay);
        }
        std::uint32_t attempt(std::size_t position) override {
            return messages_[position].deliveries;
        }
        void give_back(std::size_t first) override {
            for (; first < messages_.size(); ++first)
                client_.change_visibility(messages_[first], 0s);
        }
        void extend(std::size_t position) override {
            if (!extender_) extender_.emplace(broker_.client_of(queue_));
            extender_->change_visibility(sqs::Received(messages_[position]), queue_.timeout);
        }

    private:
        OnSqs& broker_;
        const Queue& queue_;
        std::size_t count_;
        sqs::Client client_ = broker_.client_of(queue_);
        std::optional<sqs::Client> extender_;
        std::vector<sqs::Received> messages_;
    };

    static std::string named(const Queue& queue, const std::string& name) {
        return queue.is_ordered ? name + ".fifo" : name;
    }
    sqs::Client client_of(const Queue& queue) { return sqs_.client(named(queue, queue.name)); }

    std::vector<sqs::QueueOptions> options() const {
        std::vector<sqs::QueueOptions> all;
        all.reserve(design_.queues.size());
        for (const Queue& queue : design_.queues)
            all.push_back(
                {named(queue, queue.name),
                 {.is_fifo = queue.is_ordered,
                  .visibility_timeout = queue.timeout,
                  .dead_letter_queue = queue.attempts == 0 ? "" : named(queue, queue.dead),
                  .max_receive_count = queue.attempts},
                 !queue.is_dead_letter_queue || !queue.groups.empty()});
        return all;
    }

    System& system_;
    const Design& design_;
    Sqs sqs_;
};

class OnRocketMq final : public Transport {
public:
    OnRocketMq(System& system, const Design& design)
        : design_(design), rocket_(system, options()) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<rocketmq::Producer>>(
            design_, [this](const Queue&) { return rocket_.producer(); },
            [this](rocketmq::Producer& producer, const Outgoing& sent) {
                rocketmq::Message message{.topic = topic_of(design_, design_.queues[sent.queue]),
                                          .body = sent.body,
                                          .sharding_key = sent.sharding_key};
                if (sent.after > 0s) message.deliver_at = System::now() + sent.after;
                return producer.send(sent.message, message) == rocketmq::SendStatus::ok;
            });
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string&) override {
        const Queue& queue = design_.queues[handler.queue];
        rocketmq::ConsumerOptions options{.group = handler.group};
        if (queue.is_ordered) options.listener = rocketmq::Listener::orderly;
        if (queue.attempts > 0) options.max_reconsume_times = queue.attempts - 1;
        return std::make_unique<Member>(rocket_.consumer(options));
    }
    Duration longest_wait() const override { return rocketmq::Options{}.consumer_timeout; }

private:
    class Member final : public Consumer {
    public:
        explicit Member(rocketmq::Consumer client) : client_(std::move(client)) {}

        void fetch(std::vector<Item>& batch) override {
            if (auto next = client_.take()) {
                message_ = *std::move(next);
                batch.push_back(item_in(message_.message, message_.body));
            }
        }
        std::string body(std::size_t) const override { return message_.body; }
        void ack(std::span<const std::size_t>) override { client_.succeed(message_); }
        void nack(std::size_t) override { client_.fail(message_); }
        std::uint32_t attempt(std::size_t) override { return message_.reconsume_times + 1; }

    private:
        rocketmq::Consumer client_;
        rocketmq::Received message_;
    };

    rocketmq::Options options() const {
        rocketmq::Options all;
        if (design_.broker.flushes) all.flush = rocketmq::Flush::sync;
        for (const Queue& queue : design_.queues) {
            const std::string topic = topic_of(design_, queue);
            all.topics.push_back({topic, queue.partitions});
            for (const std::string& group : queue.groups) all.groups.push_back({group, topic});
        }
        return all;
    }

    const Design& design_;
    RocketMq rocket_;
};

class OnPulsar final : public Transport {
public:
    OnPulsar(System& system, const Design& design)
        : design_(design), pulsar_(system, subscriptions()) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<pulsar::Producer>>(
            design_, [this](const Queue& queue) { return pulsar_.producer(queue.name); },
            [](pulsar::Producer& producer, const Outgoing& sent) {
                return producer.send(
                    sent.message,
                    {.key = sent.key, .body = sent.body, .deliver_after = sent.after});
            });
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string&) override {
        const Queue& queue = design_.queues[handler.queue];
        return std::make_unique<Member>(
            pulsar_.consumer({.topic = queue.name,
                              .subscription = handler.group,
                              .receiver_queue_size = handler.batch - 1,
                              .ack_timeout = queue.timeout,
                              .negative_ack_delay = queue.retry_delay.value_or(0s),
                              .max_redeliver_count = std::max(queue.attempts, 1U) - 1,
                              .dead_letter_topic = has_own_dead_letters(queue) ? "" : queue.dead}));
    }
    Duration longest_wait() const override { return pulsar::keep_alive_timeout; }

private:
    class Member final : public Consumer {
    public:
        explicit Member(pulsar::Consumer client) : client_(std::move(client)) {}

        void fetch(std::vector<Item>& batch) override {
            message_ = client_.receive();
            batch.push_back(item_in(message_.message, message_.body));
        }
        std::string body(std::size_t) const override { return message_.body; }
        void ack(std::span<const std::size_t>) override { client_.acknowledge(message_); }
        void nack(std::size_t) override { client_.negative_acknowledge(message_); }
        std::uint32_t attempt(std::size_t) override { return message_.deliveries; }

    private:
        pulsar::Consumer client_;
        pulsar::Received message_;
    };

    /// Whether each subscription gets Pulsar's default dead-letter topic. That is the case unless a
    /// handler uses the topic that the queue names under `dead`.
    bool has_own_dead_letters(const Queue& queue) const {
        return find_named(design_.queues, queue.dead) == nullptr;
    }

    std::vector<pulsar::SubscriptionOptions> subscriptions() const {
        using enum pulsar::SubscriptionType;
        std::vector<pulsar::SubscriptionOptions> all;
        for (const Queue& queue : design_.queues) {
            if (queue.is_final && queue.groups.empty())
                all.push_back(
                    {.topic = queue.name, .name = "operators", .holds_dead_letters = true});
            for (const std::string& group : queue.groups) {
                all.push_back({queue.name, group, queue.is_ordered ? key_shared : shared});
                if (queue.attempts > 0 && has_own_dead_letters(queue))
                    all.push_back({.topic = queue.name + "-" + group + "-DLQ",
                                   .name = "operators",
                                   .holds_dead_letters = true});
            }
        }
        return all;
    }

    const Design& design_;
    Pulsar pulsar_;
};

}  // namespace

std::string body_of(Item item) {
    return item.child == 0 ? std::string() : fmt::format("{}{}", child_prefix, item.child);
}

Item item_in(MessageId message, std::string_view body) {
    Item item{message};
    if (body.starts_with(child_prefix))
        std::from_chars(body.data() + child_prefix.size(), body.data() + body.size(), item.child);
    return item;
}

std::unique_ptr<Transport> make_transport(System& system, const Design& design, Redis* redis) {
    switch (design.broker.kind) {
    case BrokerKind::redis: return make_redis_transport(system, design, *redis);
    case BrokerKind::kafka: return make_kafka_transport(system, design);
    case BrokerKind::rabbitmq: return std::make_unique<OnRabbitMq>(system, design);
    case BrokerKind::sqs: return std::make_unique<OnSqs>(system, design);
    case BrokerKind::rocketmq: return std::make_unique<OnRocketMq>(system, design);
    case BrokerKind::pulsar: break;
    }
    return std::make_unique<OnPulsar>(system, design);
}

}  // namespace redeliver::pipeline
