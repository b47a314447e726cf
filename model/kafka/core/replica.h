#pragma once

#include <cstdint>
#include <map>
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

struct Verification {
    Error error = Error::none;
    /// The broker must ask `TransactionCoordinator::verify` before it appends the batch.
    bool is_needed = false;
};

struct FollowerFetch {
    BrokerId follower = no_broker;
    std::int64_t broker_epoch = -1;
    Epoch leader_epoch = no_epoch;  ///< As the follower knows it.
    Offset offset = 0;
    Epoch last_fetched_epoch = no_epoch;
    /// It stands for `replica.fetch.max.bytes`: a megabyte of small records.
    std::int32_t max_records = 10'000;
};

struct FetchResult {
    using Divergence = EpochEnd;
    Error error = Error::none;
    /// Whole batches, so the first may start before the offset that was asked for.
    std::vector<RecordBatch> batches = {};
    Offset start_offset = 0;
    Offset high_watermark = 0;
    Offset last_stable_offset = 0;
    std::optional<Divergence> divergence = {};     ///< Only for a follower.
    std::vector<AbortedTransaction> aborted = {};  ///< Only for `read_committed`.
    Offset end_offset = 0;
};

/// One partition on one broker, as its leader or as a follower.
class Replica {
public:
    Replica(BrokerId self, const ClusterConfig& cluster, const TopicConfig& topic);

    const Log& log() const { return log_; }
    bool is_leader() const { return state_.leader == self_; }
    /// As this broker knows it. After a crash it knows no leader until the next `apply`.
    const PartitionState& state() const { return state_; }
    /// The broker has new metadata, and `state` is this partition in it. The state may be
    /// unchanged, or older than the answer to an ISR change.
    void apply(const PartitionState& state, const Metadata& metadata, Instant now);

    // As the leader.

    /// Call it before `append` for a producer's transactional batch. If the coordinator then
    /// refuses the batch, the producer's later batches cannot overtake it.
    Verification start_verification(const RecordBatch& batch);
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

    void flush() { log_.flush(); }
    /// Saves the high watermark, which a crash otherwise sets back.
    void checkpoint() { checkpointed_high_watermark_ = log_.high_watermark(); }
    /// Deletes the batches below the high watermark that are older than the topic's retention.
    void apply_retention(Instant now);
    /// DeleteRecords. The offset must not pass the high watermark.
    void delete_before(Offset offset) { log_.delete_before(offset); }
    /// The process has died. The operating system still has what was not flushed.
    void crash();
    /// The machine has died, and what was not flushed is gone.
    void lose_power();
    /// The batches that were removed since the last call.
    std::vector<RemovedBatch> take_removed() { return log_.take_removed(); }

private:
    static constexpr Instant long_ago{Duration::min() / 2};

    /// What the leader knows of another replica.
    struct Follower {
        BrokerId id = no_broker;
        BrokerState registration = {};  ///< From the leader's metadata.
        std::optional<std::int64_t> fetched_with_broker_epoch = {};
        Offset end_offset = no_offset;
        Offset leader_end_at_last_fetch = no_offset;
        Instant last_fetch = long_ago;
        Instant last_caught_up = long_ago;

        /// A fenced broker may not join the ISR, nor one whose fetch is from before its restart.
        bool is_eligible() const;
    };
    struct Proposal {
        IsrChange change;
        BrokerId joining = no_broker;
        /// The controller has refused it as out of date. Only new metadata ends it.
        bool awaits_metadata = false;
    };
    /// The lowest sequence of a producer that has waited for the coordinator's answer.
    struct Unverified {
        std::int16_t epoch = -1;
        std::int32_t sequence = 0;
    };

    void forget_state();
    void write(RecordBatch batch);
    void flush_if_due();
    Error validate(const RecordBatch& batch) const;
    FetchResult offsets(Error error) const;

    void begin_leader_epoch(bool was_leader, Instant now);
    void note_registrations(const Metadata& metadata);
    bool is_under_min_isr() const;
    bool is_caught_up(const Follower& follower, Instant now) const;
    bool is_in_maximal_isr(BrokerId broker) const;
    void propose(const std::vector<BrokerId>& isr, BrokerId joining, const Metadata& metadata);
    void advance_high_watermark(Instant now);

    void truncate_to(EpochEnd leaders);

    BrokerId self_;
    ClusterConfig cluster_;
    TopicConfig topic_;
    Log log_;
    Offset checkpointed_high_watermark_ = 0;
    std::map<ProducerId, Unverified> unverified_;

    PartitionState state_;
    Epoch partition_epoch_in_metadata_ = no_epoch;

    // Only a leader has these.
    Offset epoch_start_offset_ = no_offset;
    std::vector<Follower> followers_;
    std::optional<Proposal> proposal_;
};

}  // namespace redeliver::model::kafka
