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
    Epoch leader_epoch = no_epoch;  ///< The leader epoch that the follower knows.
    Offset offset = 0;
    Epoch last_fetched_epoch = no_epoch;
    /// Stands in for `replica.fetch.max.bytes`: about a megabyte of small records.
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
    /// The partition's state as this broker knows it. After a crash, the state has no leader until
    /// the next `apply`.
    const PartitionState& state() const { return state_; }
    /// Applies new metadata, in which `state` is this partition's entry. The entry is ignored if it
    /// is unchanged, or if this replica already has a newer state, such as one from the
    /// controller's answer to an ISR change.
    void apply(const PartitionState& state, const Metadata& metadata, Instant now);

    // Methods for the leader.

    /// Call this before `append` for a producer's transactional batch. It remembers the sequence
    /// number, so that later batches cannot overtake this one if the coordinator refuses it.
    Verification start_verification(const RecordBatch& batch);
    /// Appends a producer's batch, or a marker of the transaction coordinator.
    AppendResult append(RecordBatch batch, Acks acks, Instant now);
    /// The result of an `acks=all` append that ends at this offset, or nullopt while the append
    /// still waits for replication.
    std::optional<Error> acknowledgement(Offset end_offset) const;
    /// Serves a consumer's fetch. Reading stops after the batch that reaches `max_records`.
    FetchResult read(Offset offset, std::int32_t max_records, Isolation isolation) const;
    /// Serves a follower's fetch and records the follower's position. This may move the high
    /// watermark or start an ISR change.
    FetchResult serve(const FollowerFetch& fetch, const Metadata& metadata, Instant now);
    /// Reads for a follower's fetch that has waited for records. Unlike `serve`, changes no state.
    FetchResult read(const FollowerFetch& fetch) const;
    /// Proposes to remove lagging followers from the ISR. Kafka runs this check twice per
    /// `replica.lag.time.max.ms`.
    void check_lag(const Metadata& metadata, Instant now);
    /// The ISR change that waits for the controller's answer, or null. The caller must resend it
    /// until an answer arrives.
    const IsrChange* pending_isr_change() const;
    /// Applies the controller's answer to an ISR change, unless the change is no longer pending.
    void isr_change_answered(const IsrChange& change, const IsrAnswer& answer, Instant now);

    // Methods for a follower.

    FollowerFetch next_fetch(std::int64_t broker_epoch) const;
    /// Applies the leader's answer to a fetch, by appending or truncating. Ignores the answer if
    /// the fetch is stale, because the leader epoch or the end of the log has changed since.
    void fetched(const FollowerFetch& fetch, const FetchResult& result);

    // Flushes, retention and crashes.

    void flush() { log_.flush(); }
    /// Saves the high watermark. After a crash the replica restarts from the saved value.
    void checkpoint() { checkpointed_high_watermark_ = log_.high_watermark(); }
    /// Deletes the batches below the high watermark that are older than the topic's retention.
    void apply_retention(Instant now);
    /// Deletes the records before this offset, as DeleteRecords does. The offset must not pass the
    /// high watermark.
    void delete_before(Offset offset) { log_.delete_before(offset); }
    /// Simulates a crash of the broker process. The operating system still has what was not
    /// flushed.
    void crash();
    /// Simulates a power loss: a crash that also loses the records that were not flushed.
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

        /// Whether the follower may join the ISR. It may not if it is fenced, or if its last fetch
        /// is from before its restart.
        bool is_eligible() const;
    };
    struct Proposal {
        IsrChange change;
        BrokerId joining = no_broker;
        /// The controller refused the change as out of date or invalid. The proposal is kept, but
        /// not resent, until new metadata arrives.
        bool awaits_metadata = false;
    };
    /// The lowest sequence number among a producer's batches that were sent to the transaction
    /// coordinator for verification and are not written yet.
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
