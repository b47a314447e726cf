#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/core/partitioner.h"
#include "model/kafka/part/network_client.h"

namespace redeliver::model::kafka {

/// The defaults are those of the Java client.
struct ProducerConfig {
    Acks acks = Acks::all;
    /// If unset, idempotence is on unless `acks` or `retries` rule it out.
    std::optional<bool> enable_idempotence = {};
    std::int32_t max_in_flight = 5;  ///< `max.in.flight.requests.per.connection`
    std::int32_t retries = std::numeric_limits<std::int32_t>::max();
    Duration linger = std::chrono::milliseconds{5};
    std::int32_t batch_records = 500;  ///< Stands in for `batch.size`.
    Duration request_timeout = std::chrono::seconds{30};
    Duration delivery_timeout = std::chrono::seconds{120};
    Duration metadata_max_age = std::chrono::minutes{5};
    Partitioner partitioner = Partitioner::murmur2;
    /// Without idempotence, the Java client puts each failed batch at the head of its queue. So two
    /// batches that fail together are retried in reverse order.
    bool retries_go_first = true;
    std::string transactional_id = {};
    Duration transaction_timeout = std::chrono::seconds{60};

    static ProducerConfig defaults_of(Client client);
    bool is_idempotent() const {
        return enable_idempotence.value_or(acks == Acks::all && retries > 0);
    }
};

std::optional<Refusal> refusal_of(const ProducerConfig& config);

/// The outcome of sending a record. Even after an error, the record may be in the log.
struct SendResult {
    Error error = Error::none;
    TopicPartition partition = {};
    Offset offset = no_offset;  ///< `no_offset` with `acks=0`, and after an error.

    bool ok() const { return error == Error::none; }
};

class ProducerThreads;
struct ProducerBatch;

/// A simulated Kafka producer. It belongs to the actor that created it, and several processes of
/// that actor may share it.
class Producer {
public:
    /// Receives the outcome of a send. It must not block. It runs on one of the producer's threads,
    /// or inside `send` if the send fails there.
    using Callback = std::function<void(const SendResult&)>;

    class Future {
    public:
        /// Blocks until the send has succeeded or has finally failed.
        SendResult get() const;

    private:
        friend Producer;
        std::shared_ptr<ProducerThreads> threads_;
        std::shared_ptr<ProducerBatch> batch_;
        std::size_t index_ = 0;
    };

    /// Throws std::logic_error if the configuration is invalid (see `refusal_of`).
    Producer(Cluster& cluster, const ProducerConfig& config);
    /// Discards the records that were not sent yet. Call `flush` first to send them.
    ~Producer();
    Producer(const Producer&) = delete;
    Producer& operator=(const Producer&) = delete;

    /// Adds the record to a batch. It blocks only for the first metadata, and to add a partition to
    /// a transaction.
    Future send(std::string_view topic, Record record, Callback callback = {});
    /// Blocks until every record has succeeded or has finally failed.
    void flush();

    /// Fences earlier producers with this `transactional_id`, and aborts their open transaction.
    /// After an error that `abort_transaction` cannot clear, call this method again to start
    /// afresh.
    Error init_transactions();
    void begin_transaction();
    /// Adds a consumer's offsets to the transaction, so that they are committed only if it commits.
    /// Pass `Consumer::group_metadata()` as `member`.
    Error send_offsets_to_transaction(const std::vector<PartitionOffset>& offsets,
                                      const GroupMember& member);
    Error commit_transaction();
    Error abort_transaction();

private:
    std::shared_ptr<ProducerThreads> threads_;
};

}  // namespace redeliver::model::kafka
