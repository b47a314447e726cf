// Implements a pipeline's queues as Kafka topics.

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <numeric>
#include <string>
#include <utility>

#include "scenarios/own/kafka.h"
#include "scenarios/own/waiting_line.h"
#include "scenarios/pipeline/transport.h"

namespace redeliver::pipeline {

namespace {

using namespace std::chrono_literals;
using kafka::TopicPartition;

struct BufferFull {
    static constexpr std::string_view timeline_words = "finds the buffer full";
    static constexpr std::string_view sentence =
        "the producer of {who} has no room for {message}, so the send fails";
};

Duration elapsed() { return sim::Process::current()->now().time_since_epoch(); }

kafka::ProducerConfig producer_config(const Broker& broker) {
    constexpr std::array acks = {kafka::Acks::all, kafka::Acks::leader, kafka::Acks::none};
    kafka::ProducerConfig config{.acks = acks[broker.acks],
                                 .delivery_timeout = broker.delivery_timeout,
                                 .metadata_max_age = broker.metadata_age};
    // Kafka rejects a delivery timeout that is too short for one request.
    config.request_timeout = std::min(config.request_timeout, broker.delivery_timeout / 2);
    return config;
}

class KafkaPublisher final : public Publisher {
public:
    KafkaPublisher(System& system, Kafka& cluster, const Design& design)
        : system_(system), design_(design), producer_(cluster, producer_config(design.broker)) {}

    bool publish(const Outgoing& sent) override {
        const sim::Instant deadline = sim::at(elapsed() + design_.broker.max_block);
        while (buffer_->records >= design_.broker.buffer)
            if (!buffer_->waiting.wait_until(deadline)) {
                system_.record(sent.message, BufferFull{});
                return false;
            }
        ++buffer_->records;
        kafka::Record record{.key = sent.key, .value = sent.body, .message = sent.message};
        if (sent.after > 0s)
            record.headers = {{"due", std::to_string((elapsed() + sent.after).count())}};
        const auto result = producer_.send(design_.queues[sent.queue].name, std::move(record),
                                           [buffer = buffer_](const kafka::SendResult&) {
                                               --buffer->records;
                                               buffer->waiting.wake_one();
                                           });
        return !sent.waits || result.get().ok();
    }

private:
    struct Buffer {
        std::uint32_t records = 0;
        own::WaitingLine waiting;
    };

    System& system_;
    const Design& design_;
    std::shared_ptr<Buffer> buffer_ = std::make_shared<Buffer>();
    kafka::Producer producer_;
};

/// Kafka has no nack. The consumer seeks back, and counts the attempts in its own memory.
class KafkaConsumer final : public Consumer {
public:
    KafkaConsumer(Kafka& cluster, const Design& design, const Handler& handler,
                  const std::string& name, DeadLetterOwners& owners)
        : cluster_(cluster),
          owners_(owners),
          group_(handler.group),
          queue_(design.queues[handler.queue]),
          gives_up_(gives_up(design, queue_)),
          client_(cluster, {.group = handler.group,
                            .client_id = name,
                            .protocol = static_cast<kafka::GroupProtocol>(design.broker.protocol),
                            .auto_commit = kafka::AutoCommit::off,
                            .auto_offset_reset = kafka::OffsetReset::earliest,
                            .max_poll_records = static_cast<std::int32_t>(handler.batch),
                            .max_poll_interval = queue_.timeout,
                            .session_timeout = design.broker.session_timeout,
                            .metadata_max_age = design.broker.metadata_age}) {
        client_.subscribe({queue_.name});
    }

    void fetch(std::vector<Item>& batch) override {
        Duration timeout = 1s;
        std::erase_if(paused_until_, [&](const auto& paused) {
            const Duration left = paused.second - elapsed();
            if (left > 0s) timeout = std::min(timeout, left);
            if (left <= 0s) client_.resume(paused.first);
            return left <= 0s;
        });
        rewound_.clear();
        records_ = client_.poll(timeout);
        if (!queue_.delays.empty()) hold_back_early_records();
        for (const kafka::ConsumerRecord& record : records_)
            batch.push_back(item_in(record->message, record->value));
    }

    std::string body(std::size_t position) const override { return records_[position]->value; }

    void ack(std::span<const std::size_t> positions) override {
        std::vector<kafka::PartitionOffset> offsets;
        for (const std::size_t position : positions) {
            const kafka::ConsumerRecord& record = records_[position];
            if (offsets.empty() || offsets.back().partition != record.partition)
                offsets.push_back({record.partition, 0});
            offsets.back().offset = record.offset + 1;
        }
        client_.commit(offsets);
    }

    void nack(std::size_t position) override {
        if (dead_letters_after_failure(records_[position])) return ack({&position, 1});
        retry_later(records_[position]);
    }

    void fail_batch(std::size_t failed, std::size_t) override {
        if (!dead_letters_after_failure(records_[failed])) {
            for (const kafka::ConsumerRecord& record : records_) retry_later(record);
            return;
        }
        // Committing past the dead-lettered record also commits the earlier records of the batch.
        std::vector<std::size_t> handled(failed + 1);
        std::iota(handled.begin(), handled.end(), 0);
        ack(handled);
        give_back(failed + 1);
    }

    std::uint32_t attempt(std::size_t position) override {
        const auto& [offset, failures] = failures_[records_[position].partition];
        return offset == records_[position].offset ? failures + 1 : 1;
    }

    void give_back(std::size_t first) override {
        for (; first < records_.size(); ++first) rewind(records_[first]);
    }

    /// Pauses the partitions but keeps polling, because the group removes a consumer that stops.
    void pause(Duration time) override {
        for (const Duration end = elapsed() + time; elapsed() < end;) {
            for (const TopicPartition partition : client_.assignment()) {
                client_.pause(partition);
                paused_until_[partition] = std::max(paused_until_[partition], end);
            }
            // A rebalance can assign partitions that are not paused yet. Seek back to any records
            // that they return.
            const auto early = client_.poll(std::min<Duration>(end - elapsed(), 1s));
            for (auto record = early.rbegin(); record != early.rend(); ++record)
                client_.seek(record->partition, record->offset);
            // A rebalance can also move a partition's position back. Mark the partition as rewound,
            // so that a later seek does not skip these records.
            for (const kafka::ConsumerRecord& record : early) rewound_.push_back(record.partition);
        }
    }

    void close() override { client_.close(); }

private:
    /// Counts a failure. Returns true if it was the last attempt, and the dead letter is written.
    bool dead_letters_after_failure(const kafka::ConsumerRecord& record) {
        auto& [offset, failures] = failures_[record.partition];
        if (std::exchange(offset, record.offset) != record.offset) failures = 0;
        if (++failures < queue_.attempts || queue_.attempts == 0) return false;
        if (!dead_letters_) dead_letters_.emplace(cluster_, kafka::ProducerConfig{});
        const kafka::Record copy{
            .key = record->key, .value = record->value, .message = record->message};
        if (gives_up_) owners_.emplace(record->message, group_);
        return dead_letters_->send(queue_.dead, copy).get().ok();
    }

    void retry_later(const kafka::ConsumerRecord& record) {
        rewind(record);
        client_.pause(record.partition);
        paused_until_[record.partition] = elapsed() + queue_.retry_delay.value_or(0s);
    }

    /// Kafka has no delayed delivery. The consumer pauses a partition until its next record is due,
    /// so the records behind that one wait too.
    void hold_back_early_records() {
        std::vector<kafka::ConsumerRecord> due;
        for (kafka::ConsumerRecord& record : records_) {
            if (std::ranges::count(rewound_, record.partition) > 0) continue;
            const std::string header(record.header("due"));
            const Duration due_at{header.empty() ? 0 : std::stoll(header)};
            if (due_at <= elapsed()) {
                due.push_back(std::move(record));
                continue;
            }
            rewind(record);
            client_.pause(record.partition);
            paused_until_[record.partition] = due_at;
        }
        records_ = std::move(due);
        // Allow another rewind: if a record of this batch fails, the consumer must seek to an
        // earlier offset.
        rewound_.clear();
    }

    /// Seeks back to the record. Only the first call for a partition in each batch has an effect,
    /// because its record is the earliest.
    void rewind(const kafka::ConsumerRecord& record) {
        if (std::ranges::count(rewound_, record.partition) > 0) return;
        rewound_.push_back(record.partition);
        client_.seek(record.partition, record.offset);
    }

    Kafka& cluster_;
    DeadLetterOwners& owners_;
    const std::string& group_;
    const Queue& queue_;
    bool gives_up_;
    kafka::Consumer client_;
    std::optional<kafka::Producer> dead_letters_;
    std::vector<kafka::ConsumerRecord> records_;
    std::vector<TopicPartition> rewound_;
    std::map<TopicPartition, Duration> paused_until_;
    /// For each partition, the offset that failed last and its number of failures.
    std::map<TopicPartition, std::pair<kafka::Offset, std::uint32_t>> failures_;
};

kafka::ClusterOptions cluster_options(const Design& design) {
    const Broker& broker = design.broker;
    kafka::ClusterOptions options{.brokers = static_cast<std::int32_t>(broker.brokers)};
    options.groups.consumer_session_timeout = broker.session_timeout;
    kafka::TopicOptions topic;
    topic.replication_factor = std::min(options.brokers, 3);
    topic.config.min_insync_replicas = static_cast<std::int32_t>(broker.min_insync_replicas);
    topic.config.flush_messages = broker.flushes ? 1 : 0;
    for (const Queue& queue : design.queues) {
        topic.name = queue.name;
        topic.partitions = static_cast<std::int32_t>(queue.partitions);
        topic.holds = queue.is_final         ? kafka::Holds::dead_letters
                      : queue.groups.empty() ? kafka::Holds::results
                                             : kafka::Holds::messages;
        topic.group = queue.groups.empty() ? "" : queue.groups.front();
        options.topics.push_back(topic);
    }
    topic.partitions = 1;
    topic.holds = kafka::Holds::dead_letters;
    topic.group.clear();
    for (const Queue& queue : design.queues) {
        topic.name = queue.dead;
        if (queue.attempts > 0 &&
            std::ranges::count(options.topics, queue.dead, &kafka::TopicOptions::name) == 0)
            options.topics.push_back(topic);
    }
    return options;
}

class OnKafka final : public Transport {
public:
    OnKafka(System& system, const Design& design)
        : system_(system), design_(design), cluster_(system, cluster_options(design)) {}

    std::unique_ptr<Publisher> publisher() override {
        return std::make_unique<KafkaPublisher>(system_, cluster_, design_);
    }
    std::unique_ptr<Consumer> consumer(const Handler& handler, const std::string& name) override {
        return std::make_unique<KafkaConsumer>(cluster_, design_, handler, name,
                                               dead_letter_owners);
    }
    void add_partitions(const Queue& queue, std::uint32_t total) override {
        // INVALID_REQUEST means that the topic already has at least this many partitions.
        for (kafka::Error error{}; true; System::sleep_for(1s)) {
            error = cluster_.create_partitions(queue.name, static_cast<std::int32_t>(total));
            if (error == kafka::Error::none || error == kafka::Error::invalid_request) return;
        }
    }
    Duration longest_wait() const override {
        const Broker& broker = design_.broker;
        const bool adds_partitions =
            std::ranges::count(design_.operations, Operation::Kind::partitions, &Operation::kind) >
            0;
        Duration wait =
            std::max(broker.session_timeout, adds_partitions ? broker.metadata_age : 0s);
        for (const Queue& queue : design_.queues)
            if (!queue.delays.empty()) wait = std::max(wait, *queue.delays.rbegin());
        return wait;
    }

private:
    System& system_;
    const Design& design_;
    Kafka cluster_;
};

}  // namespace

std::unique_ptr<Transport> make_kafka_transport(System& system, const Design& design) {
    return std::make_unique<OnKafka>(system, design);
}

}  // namespace redeliver::pipeline
