#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "model/kafka/part/producer.h"

namespace redeliver::model::kafka {

struct ProducerBatch {
    TopicPartition partition;
    Instant created_at;
    std::shared_ptr<std::vector<Record>> records = std::make_shared<std::vector<Record>>();
    std::vector<std::pair<std::size_t, Producer::Callback>> callbacks = {};
    std::int32_t attempts = 0;
    bool is_in_flight = false;
    Instant retry_at{};
    Error last_error = Error::none;
    ProducerEpoch producer = {};
    std::int32_t sequence = -1;
    std::optional<SendResult> result = {};  ///< The result for the batch's first record.
};

/// The state of a producer, and the threads that send its batches.
class ProducerThreads final : public NetworkClient {
public:
    ProducerThreads(Cluster& cluster, const ProducerConfig& config);
    ~ProducerThreads() override;

private:
    friend Producer;
    using Batch = std::shared_ptr<ProducerBatch>;

    struct Queue {
        std::deque<Batch> batches = {};  ///< Unfinished batches, including those in flight.
        std::int16_t epoch_bumps = 0;
        std::int32_t next_sequence = 0;
        /// The broker expects a different sequence number, so the epoch must be bumped (KIP-360).
        bool has_gap = false;
    };
    struct InFlight {
        Ticket ticket;
        std::vector<Batch> batches;
    };
    struct Link {
        std::deque<InFlight> in_flight;
        std::uint32_t failures = 0;
        Instant reconnect_at{};
        Signal has_request;
    };

    void wake_threads() override;
    void run_sender(sim::Process& self);
    /// Sends at most one request. Returns the time at which to call this again.
    Instant send_ready(sim::Process& self);
    /// The batch of this queue that may be sent next, if any.
    Batch next_batch(Queue& queue);
    void send_request(BrokerId broker, std::vector<Batch> batches);
    void run_receiver(sim::Process& self, BrokerId broker);
    void handle_result(const Batch& batch, const AppendResult& result);
    void finish(const Batch& batch, Error error, Offset offset);
    template <class Step>
    void record(const ProducerBatch& batch, std::string_view detail);

    // These methods run on the caller's thread. The sender thread also calls `init_producer_id`.
    TopicPartition partition_for(TopicId topic, const Record& record);
    Error add_to_transaction(TopicPartition partition, sim::Subject about);
    Error end_transaction(TransactionResult result);
    Error init_producer_id(ProducerEpoch current);
    Transactor transactor() const { return {config_.transactional_id, producer_}; }
    bool is_transactional() const { return !config_.transactional_id.empty(); }

    ProducerConfig config_;
    ProducerEpoch producer_;
    std::map<TopicPartition, Queue> queues_;
    std::map<BrokerId, Link> links_;
    std::int64_t unfinished_ = 0;  // Records that have neither succeeded nor finally failed.
    std::uint32_t flushes_ = 0;
    std::int32_t sticky_partition_ = 0;
    Signal has_work_;
    Signal batch_finished_;

    bool is_in_transaction_ = false;
    bool has_begun_at_coordinator_ = false;
    std::set<TopicPartition> transaction_partitions_;
    Error transaction_error_ = Error::none;
    sim::Subject transaction_subject_ = sim::Subject::none;
};

}  // namespace redeliver::model::kafka
