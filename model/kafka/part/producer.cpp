// What a producer does on its caller's thread.

#include "model/kafka/part/producer.h"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include "model/kafka/part/message_tracker.h"
#include "model/kafka/part/producer_threads.h"

namespace redeliver::model::kafka {

namespace {

/// `max.block.ms`
constexpr Duration max_block = std::chrono::seconds{60};

}  // namespace

ProducerConfig ProducerConfig::defaults_of(Client client) {
    using namespace std::chrono_literals;
    switch (client) {
    case Client::java: break;
    case Client::librdkafka:
        return {.enable_idempotence = false,
                .max_in_flight = 1'000'000,
                .delivery_timeout = 300s,
                .partitioner = Partitioner::crc32,
                .retries_go_first = false};
    case Client::sarama:
        return {.acks = Acks::leader,
                .enable_idempotence = false,
                .retries = 3,
                .linger = {},
                .metadata_max_age = 10min,
                .partitioner = Partitioner::fnv1a,
                .retries_go_first = false};
    }
    return {};
}

std::optional<Refusal> refusal_of(const ProducerConfig& config) {
    constexpr std::int32_t batches_remembered = 5;
    const char* const in_flight = "max.in.flight.requests.per.connection";
    if (config.max_in_flight < 1) return Refusal{in_flight, "it must be at least 1"};
    if (config.delivery_timeout < config.linger + config.request_timeout)
        return Refusal{"delivery.timeout.ms", "it must be at least linger.ms + request.timeout.ms"};
    if (!config.is_idempotent()) {
        if (config.transactional_id.empty()) return {};
        return Refusal{"enable.idempotence",
                       "a transactional producer must be idempotent, which needs acks=all"};
    }
    if (config.acks != Acks::all)
        return Refusal{"acks", "with enable.idempotence=true it must be all"};
    if (config.retries == 0)
        return Refusal{"retries", "with enable.idempotence=true it must be at least 1"};
    if (config.max_in_flight > batches_remembered)
        return Refusal{in_flight,
                       fmt::format("an idempotent producer allows 1 to {}", batches_remembered)};
    return {};
}

Producer::Producer(Cluster& cluster, const ProducerConfig& config) {
    if (const auto refusal = refusal_of(config))
        throw std::logic_error(refusal->setting + ": " + refusal->why);
    threads_ = std::make_shared<ProducerThreads>(cluster, config);
    threads_->start();
    threads_->spawn([threads = threads_.get()](sim::Process& self) { threads->run_sender(self); });
}

Producer::~Producer() { threads_->shut_down(); }

TopicPartition ProducerThreads::partition_for(TopicId topic, const Record& record) {
    const auto count = static_cast<std::int32_t>(view()->metadata.topics[topic].partitions.size());
    if (!record.key.empty()) return {topic, partition_of(record.key, count, config_.partitioner)};
    // Records without a key fill one batch, and then move on to the next partition.
    const auto queue = queues_.find({topic, sticky_partition_ % count});
    if (queue != queues_.end() &&
        (queue->second.batches.empty() || queue->second.batches.back()->attempts > 0))
        ++sticky_partition_;
    return {topic, sticky_partition_ % count};
}

Producer::Future Producer::send(std::string_view topic, Record record, Callback callback) {
    ProducerThreads& threads = *threads_;
    const sim::Process& self = threads.self();
    if (threads.is_transactional() && !threads.is_in_transaction_)
        throw std::logic_error("a transactional producer sends only after begin_transaction()");
    TopicPartition partition{threads.cluster_.topic_id(topic), 0};
    Error error = Error::request_timed_out;
    if (threads.wait_for_metadata(self.now() + max_block)) {
        partition = threads.partition_for(partition.topic, record);
        error = threads.is_transactional() ? threads.add_to_transaction(partition, record.message)
                                           : Error::none;
    }

    const auto [position, is_new] = threads.queues_.try_emplace(partition);
    if (is_new) threads.cluster_.tracker().note_used(partition);
    std::deque<ProducerThreads::Batch>& batches = position->second.batches;
    const auto is_open = [&](const ProducerBatch& batch) {
        return batch.attempts == 0 && batch.sequence == -1 &&
               std::ssize(*batch.records) < threads.config_.batch_records;
    };
    if (batches.empty() || !is_open(*batches.back()) || error != Error::none) {
        batches.push_back(std::make_shared<ProducerBatch>(ProducerBatch{partition, self.now()}));
        threads.cluster_.note_wait(threads.config_.delivery_timeout);
        threads.has_work_.notify();
    }
    Future future;
    future.threads_ = threads_;
    future.batch_ = batches.back();
    ProducerBatch& batch = *future.batch_;
    future.index_ = batch.records->size();
    if (record.timestamp == sim::WallTime{}) record.timestamp = self.wall_now();
    batch.records->push_back(std::move(record));
    if (callback) batch.callbacks.emplace_back(future.index_, std::move(callback));
    ++threads.unfinished_;
    threads.cluster_.tracker().add_unsent(1);
    if (!is_open(batch)) threads.has_work_.notify();
    if (error != Error::none) threads.finish(future.batch_, error, no_offset);
    return future;
}

SendResult Producer::Future::get() const {
    while (!batch_->result) threads_->batch_finished_.wait(threads_->self());
    SendResult result = *batch_->result;
    if (result.offset != no_offset) result.offset += static_cast<Offset>(index_);
    return result;
}

void Producer::flush() {
    ++threads_->flushes_;
    threads_->has_work_.notify();
    while (threads_->unfinished_ > 0) threads_->batch_finished_.wait(threads_->self());
    --threads_->flushes_;
}

Error ProducerThreads::init_producer_id(ProducerEpoch current) {
    const Reply reply = ask_coordinator_until(
        InitProducerIdRequest{{config_.transactional_id, current}, config_.transaction_timeout},
        self().now() + max_block);
    if (reply.error != Error::none) return reply.error;
    producer_ = std::get<ProducerEpoch>(reply.body);
    for (auto& [partition, queue] : queues_) queue.next_sequence = 0;
    return Error::none;
}

Error Producer::init_transactions() {
    ProducerThreads& threads = *threads_;
    if (!threads.is_transactional())
        throw std::logic_error("init_transactions() needs a transactional_id");
    if (threads.transaction_error_ == Error::none)
        threads.transaction_error_ = Error::producer_fenced;
    flush();
    threads.is_in_transaction_ = false;
    return threads.transaction_error_ = threads.init_producer_id({});
}

void Producer::begin_transaction() {
    ProducerThreads& threads = *threads_;
    if (threads.producer_.id == no_producer || threads.is_in_transaction_)
        throw std::logic_error(
            "begin_transaction() comes after init_transactions(), or after the last transaction "
            "has ended");
    threads.is_in_transaction_ = true;
    threads.has_begun_at_coordinator_ = false;
    threads.transaction_partitions_.clear();
    threads.transaction_subject_ = sim::Subject::none;
}

Error ProducerThreads::add_to_transaction(TopicPartition partition, sim::Subject about) {
    transaction_subject_ = about;
    if (transaction_error_ != Error::none || transaction_partitions_.contains(partition))
        return transaction_error_;
    has_begun_at_coordinator_ = true;
    const Error error = ask_coordinator_until(AddPartitionsToTxnRequest{transactor(), partition},
                                              self().now() + max_block, about)
                            .error;
    if (error == Error::none) transaction_partitions_.insert(partition);
    return error;
}

Error Producer::send_offsets_to_transaction(const std::vector<PartitionOffset>& offsets,
                                            const GroupMember& member) {
    ProducerThreads& threads = *threads_;
    if (!threads.is_in_transaction_)
        throw std::logic_error("send_offsets_to_transaction() comes after begin_transaction()");
    if (threads.transaction_error_ != Error::none || offsets.empty())
        return threads.transaction_error_;
    const Instant deadline = threads.self().now() + max_block;
    const sim::Subject about = threads.cluster_.tracker().message_before(offsets.front());
    threads.transaction_subject_ = about;
    threads.has_begun_at_coordinator_ = true;
    Error error =
        threads
            .ask_coordinator_until(AddOffsetsToTxnRequest{threads.transactor(), member.group},
                                   deadline, about)
            .error;
    if (error == Error::none)
        error = threads
                    .ask_coordinator_until(
                        TxnOffsetCommitRequest{threads.transactor(), {member, offsets}}, deadline,
                        about)
                    .error;
    if (error != Error::none) threads.transaction_error_ = error;
    return threads.transaction_error_;
}

Error ProducerThreads::end_transaction(TransactionResult result) {
    if (!is_in_transaction_) throw std::logic_error("no transaction has begun");
    Error error = Error::none;
    if (has_begun_at_coordinator_)
        error = ask_coordinator_until(EndTxnRequest{transactor(), result}, self().now() + max_block,
                                      transaction_subject_)
                    .error;
    is_in_transaction_ = error != Error::none;
    return error;
}

Error Producer::commit_transaction() {
    flush();
    if (threads_->transaction_error_ != Error::none) return threads_->transaction_error_;
    return threads_->end_transaction(TransactionResult::commit);
}

Error Producer::abort_transaction() {
    ProducerThreads& threads = *threads_;
    const bool may_have_gap = threads.unfinished_ > 0 || threads.transaction_error_ != Error::none;
    // Setting an error makes the sender fail the batches that were not sent yet.
    if (threads.transaction_error_ == Error::none)
        threads.transaction_error_ = Error::invalid_txn_state;
    flush();
    Error error = threads.end_transaction(TransactionResult::abort);
    // Failed batches may have left a gap in the sequence numbers. A new epoch restarts them.
    if (error == Error::none && may_have_gap) error = threads.init_producer_id(threads.producer_);
    return threads.transaction_error_ = error;
}

}  // namespace redeliver::model::kafka
