#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/kafka/core/log.h"
#include "model/kafka/core/metadata.h"

namespace redeliver::model::kafka {

struct AppendResult {
    Error error = Error::none;
    Offset base_offset = no_offset;
    Offset end_offset = no_offset;
    /// The batch was in the log already, and these are its offsets.
    bool is_duplicate = false;
};

struct FollowerFetch {
    BrokerId follower = no_broker;
    std::int64_t broker_epoch = -1;
    Epoch leader_epoch = no_epoch;  ///< As the follower knows it.
    Offset offset = 0;
    Epoch last_fetched_epoch = no_epoch;
};

struct FetchResult {
    struct Divergence {
        Epoch epoch = no_epoch;
        Offset end_offset = no_offset;
    };
    Error error = Error::none;
    /// Whole batches, so the first may start before the offset that was asked for.
    std::vector<RecordBatch> batches = {};
    Offset start_offset = 0;
    Offset high_watermark = 0;
    Offset last_stable_offset = 0;
    std::optional<Divergence> divergence = {};     ///< Only for a follower.
    std::vector<AbortedTransaction> aborted = {};  ///< Only for `read_committed`.
};

/// A batch that a replica no longer has.
struct RemovedBatch {
    enum class Cause : std::uint8_t { truncation, power_loss, retention };
    Cause cause{};
    RecordBatch batch;
};

/// One partition on one broker, as its leader or as a follower.
class Replica {
public:
    Replica(BrokerId self, const ClusterConfig& cluster, const TopicConfig& topic);

    const Log& log() const;
    bool is_leader() const;
    /// As this broker knows it. After a crash it knows no leader until the next `apply`.
    const PartitionState& state() const;
    /// The broker has learned the partition's state. It may be unchanged, or older than the answer
    /// to an ISR change.
    void apply(const PartitionState& state, Instant now);

    // As the leader.

    /// Appends a producer's batch, or a marker of the transaction coordinator.
    AppendResult append(RecordBatch batch, Acks acks, Instant now);
    /// The answer to an `acks=all` append that ends at this offset. Nothing while it must wait.
    std::optional<Error> acknowledgement(Offset end_offset) const;
    /// A consumer's fetch. It stops after the batch that reaches `max_records`.
    FetchResult read(Offset offset, std::int32_t max_records, Isolation isolation) const;
    /// Notes how far a follower is, which may move the high watermark or start an ISR change.
    FetchResult serve(const FollowerFetch& fetch, const Metadata& metadata, Instant now);
    /// The answer to a follower's fetch that has waited for records. It changes nothing.
    FetchResult read(const FollowerFetch& fetch) const;
    /// Starts an ISR change if followers lag. Kafka calls it every half `replica.lag.time.max.ms`.
    void check_lag(const Metadata& metadata, Instant now);
    /// The change that waits for the controller's answer, or null. Send it until one arrives.
    const IsrChange* pending_isr_change() const;
    /// An answer to a change that is no longer pending is ignored.
    void isr_change_answered(const IsrChange& change, const IsrAnswer& answer, Instant now);

    // As a follower.

    FollowerFetch next_fetch(std::int64_t broker_epoch) const;
    /// Appends or truncates. It ignores the answer to a fetch that it would not send any more.
    void fetched(const FollowerFetch& fetch, const FetchResult& result);

    // The disk.

    void flush();
    /// Saves the high watermark, which a crash otherwise sets back.
    void checkpoint();
    /// Deletes the batches below the high watermark that are older than the topic's retention.
    void apply_retention(Instant now);
    /// The process has died. The operating system still has what was not flushed.
    void crash();
    /// The machine has died, and what was not flushed is gone.
    void lose_power();
    /// The batches that were removed since the last call.
    std::vector<RemovedBatch> take_removed();
};

}  // namespace redeliver::model::kafka
