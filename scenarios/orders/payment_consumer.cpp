// The poll loop of a member of the group `payment`. It reads the orders and both retry topics.

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/orders/record_handler.h"
#include "scenarios/orders/thread_pool.h"

namespace redeliver::orders {

namespace {

using namespace std::chrono_literals;
using kafka::ConsumerRecord;
using kafka::Error;
using kafka::TopicPartition;

struct ProducerFenced {
    static constexpr std::string_view sentence =
        "Kafka refuses the transaction of {who} for {message}, because its producer has an old "
        "epoch";
};

/// The transactional producer for one input partition. Every consumer that owns the partition uses
/// the same transactional.id, so a new owner fences the previous one.
struct PartitionWriter {
    PartitionWriter(Orders& system, TopicPartition partition)
        : producer(system.kafka.producer(
              {.transactional_id = "payment-" + system.kafka.name_of(partition)})),
          handler(system, producer) {}

    kafka::Producer producer;
    RecordHandler handler;
};

kafka::ProducerConfig forwarding_config(const Settings& settings, int number) {
    kafka::ProducerConfig config;
    if (settings.commit == Commit::in_transaction)
        config.transactional_id = "payment-" + std::to_string(number);
    return config;
}

class PaymentConsumer {
public:
    PaymentConsumer(Orders& system, int number)
        : system_(system),
          number_(number),
          consumer_(system.kafka.consumer(system.consumer)),
          producer_(system.kafka.producer(forwarding_config(system, number))),
          handler_(system, producer_) {
        if (system.handling >= Handling::thread_pool) pool_.emplace(system, producer_);
    }

    [[noreturn]] void run() {
        if (system_.commit == Commit::in_transaction && !has_partition_writers())
            start_transactions(producer_);
        consumer_.subscribe({std::string(orders_topic), std::string(first_retry_topic),
                             std::string(second_retry_topic)},
                            {.on_assigned = [this](const auto& added) { take(added); },
                             .on_revoked = [this](const auto& gone) { give_up(gone, true); },
                             .on_lost = [this](const auto& gone) { give_up(gone, false); }});
        while (true) {
            const std::vector<ConsumerRecord> records = consumer_.poll(resume_what_is_due());
            if (!records.empty()) {
                system_.note_busy(number_);
                if (system_.commit != Commit::after_work)
                    system_.decided("commit", records.front()->message);
            }
            if (has_partition_writers()) {
                process_by_partition(records);
            } else if (system_.commit == Commit::in_transaction) {
                process_in_transaction(records);
            } else {
                if (system_.commit == Commit::before_work) consumer_.commit();
                process(records, handler_);
                // With commit=after_work, a crash just before this line causes all these records to
                // be redelivered.
                commit_finished_work();
            }
            if (system_.is_replay_requested && !std::exchange(has_replayed_, true))
                for (const TopicPartition partition : consumer_.assignment())
                    consumer_.seek_to_beginning(partition);
        }
    }

private:
    bool has_partition_writers() const {
        return system_.commit == Commit::in_transaction &&
               system_.transactional_id == TransactionalId::per_partition;
    }

    void process(const std::vector<ConsumerRecord>& records, RecordHandler& handler) {
        if (system_.handling == Handling::batch && !records.empty() && handler.handle_all(records))
            return;
        for (const ConsumerRecord& record : records) {
            if (paused_until_.contains(record.partition)) continue;
            std::optional<Duration> wait;
            if (const Duration early = time_until_due(system_, record); early > 0s)
                wait = early;
            else if (pool_ && pool_->unfinished() < max_queued)
                pool_->submit(record);
            else
                wait = pool_ ? pool_poll_timeout : handler.handle(record);
            if (!wait) continue;
            // Sleeping here could exceed max.poll.interval.ms. Pause the partition and keep polling
            // instead.
            consumer_.seek(record.partition, record.offset);
            consumer_.pause(record.partition);
            paused_until_[record.partition] = Orders::elapsed() + *wait;
        }
    }

    /// Resumes the paused partitions whose wait is over. Returns the timeout for the next poll.
    Duration resume_what_is_due() {
        Duration timeout = pool_ && pool_->unfinished() > 0 ? pool_poll_timeout : 5s;
        std::erase_if(paused_until_, [&](const auto& paused) {
            const Duration left = paused.second - Orders::elapsed();
            if (left > 0s)
                timeout = std::min(timeout, left);
            else
                consumer_.resume(paused.first);
            return left <= 0s;
        });
        return timeout;
    }

    /// Commits the offsets of finished records, with commit=after_work or highest_done. A refused
    /// commit is ignored, because at worst the records are delivered again.
    void commit_finished_work() {
        if (system_.commit != Commit::after_work && system_.commit != Commit::highest_done) return;
        if (!pool_) {
            consumer_.commit();
            return;
        }
        const std::vector<kafka::PartitionOffset> offsets = pool_->offsets();
        if (consumer_.commit(offsets) == Error::none) pool_->note_committed(offsets);
    }

    void take(const std::vector<TopicPartition>& partitions) {
        if (!has_partition_writers()) return;
        for (const TopicPartition partition : partitions) take_over(partition);
    }

    void give_up(const std::vector<TopicPartition>& partitions, bool may_commit) {
        for (const TopicPartition partition : partitions) {
            paused_until_.erase(partition);
            writers_.erase(partition);
        }
        if (pool_) pool_->drain();
        if (may_commit) commit_finished_work();
        if (!pool_) return;
        // drain() also dropped the queued records of the partitions that this consumer keeps, so
        // seek back to fetch them again.
        for (const kafka::PartitionOffset& position : pool_->reset())
            consumer_.seek(position.partition, position.offset);
    }

    static void start_transactions(kafka::Producer& producer) {
        while (producer.init_transactions() != Error::none) System::sleep_for(1s);
    }

    /// Processes the records in one Kafka transaction. The records that the handler sends and the
    /// consumed offsets are committed together, or not at all.
    Error transact(const std::vector<ConsumerRecord>& records, kafka::Producer& producer,
                   RecordHandler& handler) {
        producer.begin_transaction();
        const std::uint32_t outages = handler.outages();
        process(records, handler);
        if (handler.outages() != outages) return Error::request_timed_out;
        std::vector<kafka::PartitionOffset> offsets = consumer_.uncommitted();
        std::erase_if(offsets, [&](const kafka::PartitionOffset& each) {
            return std::ranges::count(records, each.partition, &ConsumerRecord::partition) == 0;
        });
        kafka::GroupMember member = consumer_.group_metadata();
        if (system_.send_offsets == SendOffsets::group_id) {
            system_.decided("send_offsets_with", records.front()->message);
            system_.decided("transactional.id", records.front()->message);
            member = {.group = std::string(payment_group)};
        }
        const Error error = producer.send_offsets_to_transaction(offsets, member);
        return error == Error::none ? producer.commit_transaction() : error;
    }

    void process_in_transaction(const std::vector<ConsumerRecord>& records) {
        if (records.empty() || transact(records, producer_, handler_) == Error::none) return;
        start_transactions(producer_);  // This aborts the open transaction.
        for (const TopicPartition partition : consumer_.assignment())
            consumer_.seek_to_committed(partition);
    }

    /// Fences the partition's previous owner, and only then reads the committed offset. Until it is
    /// fenced, that owner could still commit.
    void take_over(TopicPartition partition) {
        start_transactions(
            writers_.try_emplace(partition, system_, partition).first->second.producer);
        consumer_.seek_to_committed(partition);
    }

    void process_by_partition(const std::vector<ConsumerRecord>& records) {
        std::map<TopicPartition, std::vector<ConsumerRecord>> batches;
        for (const ConsumerRecord& record : records) batches[record.partition].push_back(record);
        for (const auto& [partition, batch] : batches) {
            const auto writer = writers_.find(partition);
            if (writer == writers_.end()) {
                take_over(partition);
                continue;
            }
            const Error error = transact(batch, writer->second.producer, writer->second.handler);
            if (error == Error::producer_fenced || error == Error::invalid_producer_epoch) {
                system_.record(batch.front()->message, ProducerFenced{});
                system_.producer_fenced.add();
                // Do not initialize the producer again here: a new epoch would fence the
                // partition's new owner. The next poll shows who owns the partition.
                writers_.erase(writer);
                consumer_.seek_to_committed(partition);
            } else if (error != Error::none) {
                take_over(partition);
            }
        }
    }

    static constexpr std::size_t max_queued = 2000;
    static constexpr Duration pool_poll_timeout = 20ms;

    Orders& system_;
    int number_;
    kafka::Consumer consumer_;
    kafka::Producer producer_;
    RecordHandler handler_;
    std::optional<ThreadPool> pool_;
    std::map<TopicPartition, PartitionWriter> writers_;
    std::map<TopicPartition, Duration> paused_until_;
    bool has_replayed_ = system_.is_replay_requested;
};

}  // namespace

void run_payment_consumer(Orders& system, int number) { PaymentConsumer(system, number).run(); }

}  // namespace redeliver::orders
