// A pipeline's queues on Redis, RabbitMQ, SQS, RocketMQ and Pulsar.

#include "scenarios/pipeline/transport.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "scenarios/own/pulsar.h"
#include "scenarios/own/rabbitmq.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/rocketmq.h"
#include "scenarios/own/sqs.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;

/// Gives each publish a client to itself, because these clients serve one request at a time.
template <class Client>
class PooledPublisher final : public Publisher {
public:
    using Connect = std::function<Client(const Queue&)>;
    using Send = std::function<bool(Client&, const Step&, MessageId, std::uint32_t key)>;

    PooledPublisher(const Design& design, Connect connect, Send send)
        : design_(design), connect_(std::move(connect)), send_(std::move(send)) {}

    bool publish(const Step& step, MessageId message, std::uint32_t key) override {
        std::vector<std::unique_ptr<Client>>& idle = idle_[step.target];
        std::unique_ptr<Client> client;
        if (idle.empty()) {
            client = std::make_unique<Client>(connect_(design_.queues[step.target]));
        } else {
            client = std::move(idle.back());
            idle.pop_back();
        }
        const bool is_sent = send_(*client, step, message, key);
        idle.push_back(std::move(client));
        return is_sent;
    }

private:
    const Design& design_;
    Connect connect_;
    Send send_;
    std::map<std::size_t, std::vector<std::unique_ptr<Client>>> idle_;  // By queue.
};

/// A message that gets a nack stays pending, until a handler claims it after the timeout.
class OnRedis final : public Transport {
public:
    OnRedis(System& system, const Design& design, Redis& redis)
        : system_(system), design_(design), redis_(redis) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<RedisClient>>(
            design_, [this](const Queue&) { return redis_.client(); },
            [this](RedisClient& client, const Step& step, MessageId message, std::uint32_t) {
                const auto id = client.add(design_.queues[step.target].name,
                                           {{"message", system_.name_of(message)}});
                return id.arrived() && !id->empty();
            });
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string& name) override {
        return std::make_unique<Member>(*this, handler, name);
    }

private:
    class Member final : public Consumer {
    public:
        Member(OnRedis& broker, const Handler& handler, std::string name)
            : broker_(broker),
              queue_(broker.design_.queues[handler.queue]),
              group_{queue_.name, handler.group},
              name_(std::move(name)),
              count_(static_cast<int>(handler.batch)) {
            while (!client_.create(group_).arrived()) System::sleep_for(1s);
        }

        void fetch(std::vector<MessageId>& batch) override {
            entries_.clear();
            auto found = client_.claim(group_, name_, queue_.timeout, count_);
            const bool is_claimed = found.arrived() && !found->empty();
            if (found.arrived() && !is_claimed) found = client_.read(group_, name_, count_);
            if (!found.arrived()) return System::sleep_for(1s);
            // A failover can lose the group, and the client does not report NOGROUP.
            if (found->empty()) client_.create(group_);
            for (Entry& entry : found.value()) {
                if (entry.fields.empty() || (is_claimed && gives_up(entry))) continue;
                batch.push_back(broker_.system_.message_named(entry.about()).value());
                entries_.push_back(std::move(entry));
            }
        }
        void ack(std::span<const std::size_t> positions) override {
            for (const std::size_t each : positions) client_.acknowledge(group_, entries_[each]);
        }
        void nack(std::size_t) override {}
        void extend(std::size_t position) override {
            if (!extender_) extender_.emplace(broker_.redis_.client());
            extender_->claim_entry(group_, name_, std::string(entries_[position].id), 0s);
        }

    private:
        /// Dead-letters an entry that has had its attempts.
        bool gives_up(const Entry& entry) {
            if (queue_.attempts == 0 ||
                ++broker_.claims_[group_.name + ' ' + entry.id] < queue_.attempts)
                return false;
            broker_.dead_letter_owners.emplace(broker_.system_.message_named(entry.about()).value(),
                                               group_.name);
            const auto added = client_.dead_letter(queue_.dead, entry);
            if (added.arrived() && added.value()) client_.acknowledge(group_, entry);
            return true;
        }

        OnRedis& broker_;
        const Queue& queue_;
        Group group_;
        std::string name_;
        int count_;
        RedisClient client_ = broker_.redis_.client();
        std::optional<RedisClient> extender_;
        std::vector<Entry> entries_;
    };

    System& system_;
    const Design& design_;
    Redis& redis_;
    /// Stands for the delivery count of XPENDING, without the claims that only extend a lease.
    std::map<std::string, std::uint32_t> claims_;
};

/// Every queue is a quorum queue with a dead-letter exchange.
class OnRabbitMq final : public Transport {
public:
    OnRabbitMq(System& system, const Design& design)
        : design_(design), rabbit_(system, definitions()) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<PooledPublisher<rabbitmq::Channel>>(
            design_, [this](const Queue&) { return rabbit_.channel(); },
            [this](rabbitmq::Channel& channel, const Step& step, MessageId message, std::uint32_t) {
                if (!channel.is_open()) channel = rabbit_.channel();
                return channel.publish(message, {.routing_key = design_.queues[step.target].name},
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

        void fetch(std::vector<MessageId>& batch) override {
            if (auto next = channel_.next()) {
                message_ = *std::move(next);
                return batch.push_back(message_.message);
            }
            System::sleep_for(1s);
            channel_ = rabbit_.channel();
            channel_.consume(how_);
        }
        void ack(std::span<const std::size_t>) override { channel_.ack(message_); }
        void nack(std::size_t) override { channel_.nack(message_, rabbitmq::Settlement::requeue); }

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
            all.queues.push_back({queue.name, settings});
            if (std::ranges::count(all.queues, queue.dead, &rabbitmq::Definitions::Queue::name) > 0)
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
            [this](sqs::Client& client, const Step&, MessageId message, std::uint32_t key) {
                const std::string group = std::to_string(key);
                return client.send(
                    message,
                    {.body = group, .group = group, .deduplication_id = system_.name_of(message)});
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

        void fetch(std::vector<MessageId>& batch) override {
            messages_ = client_.receive(count_);
            for (const sqs::Received& each : messages_) batch.push_back(each.message);
        }
        void ack(std::span<const std::size_t> positions) override {
            for (const std::size_t each : positions) client_.delete_message(messages_[each]);
        }
        void nack(std::size_t position) override {
            if (queue_.retry_delay)
                client_.change_visibility(messages_[position], *queue_.retry_delay);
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
                  .max_receive_count = queue.attempts}});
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
            [this](rocketmq::Producer& producer, const Step& step, MessageId message,
                   std::uint32_t key) {
                rocketmq::Message sent{.topic = design_.queues[step.target].name,
                                       .sharding_key = key};
                if (step.after > 0s) sent.deliver_at = System::now() + step.after;
                return producer.send(message, sent) == rocketmq::SendStatus::ok;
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

        void fetch(std::vector<MessageId>& batch) override {
            if (auto next = client_.take()) {
                message_ = *std::move(next);
                batch.push_back(message_.message);
            }
        }
        void ack(std::span<const std::size_t>) override { client_.succeed(message_); }
        void nack(std::size_t) override { client_.fail(message_); }

    private:
        rocketmq::Consumer client_;
        rocketmq::Received message_;
    };

    rocketmq::Options options() const {
        rocketmq::Options all;
        if (design_.broker.flushes) all.flush = rocketmq::Flush::sync;
        for (const Queue& queue : design_.queues) {
            all.topics.push_back({queue.name, queue.partitions});
            for (const std::string& group : queue.groups) all.groups.push_back({group, queue.name});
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
            [](pulsar::Producer& producer, const Step& step, MessageId message, std::uint32_t key) {
                return producer.send(message,
                                     {.key = std::to_string(key), .deliver_after = step.after});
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
                              .max_redeliver_count = std::max(queue.attempts, 1U) - 1}));
    }
    Duration longest_wait() const override { return pulsar::keep_alive_timeout; }

private:
    class Member final : public Consumer {
    public:
        explicit Member(pulsar::Consumer client) : client_(std::move(client)) {}

        void fetch(std::vector<MessageId>& batch) override {
            message_ = client_.receive();
            batch.push_back(message_.message);
        }
        void ack(std::span<const std::size_t>) override { client_.acknowledge(message_); }
        void nack(std::size_t) override { client_.negative_acknowledge(message_); }

    private:
        pulsar::Consumer client_;
        pulsar::Received message_;
    };

    std::vector<pulsar::SubscriptionOptions> subscriptions() const {
        using enum pulsar::SubscriptionType;
        std::vector<pulsar::SubscriptionOptions> all;
        for (const Queue& queue : design_.queues)
            for (const std::string& group : queue.groups) {
                all.push_back({queue.name, group, queue.is_ordered ? key_shared : shared});
                if (queue.attempts > 0)
                    all.push_back({.topic = queue.name + "-" + group + "-DLQ",
                                   .name = "operators",
                                   .holds_dead_letters = true});
            }
        return all;
    }

    const Design& design_;
    Pulsar pulsar_;
};

}  // namespace

std::unique_ptr<Transport> make_transport(System& system, const Design& design, Redis* redis) {
    switch (design.broker.kind) {
    case BrokerKind::redis: return std::make_unique<OnRedis>(system, design, *redis);
    case BrokerKind::kafka: return make_kafka_transport(system, design);
    case BrokerKind::rabbitmq: return std::make_unique<OnRabbitMq>(system, design);
    case BrokerKind::sqs: return std::make_unique<OnSqs>(system, design);
    case BrokerKind::rocketmq: return std::make_unique<OnRocketMq>(system, design);
    case BrokerKind::pulsar: break;
    }
    return std::make_unique<OnPulsar>(system, design);
}

}  // namespace redeliver::pipeline
