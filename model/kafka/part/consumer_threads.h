#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "model/kafka/part/consumer.h"

namespace redeliver::model::kafka {

/// The state of a consumer, and its threads. consumer.cpp has what runs on the caller's thread,
/// consumer_group.cpp the membership, and consumer_fetch.cpp the fetchers.
class ConsumerThreads final : public NetworkClient {
public:
    ConsumerThreads(Cluster& cluster, const ConsumerConfig& config);

private:
    friend Consumer;

    struct OwnedPartition {
        Offset position = no_offset;
        Epoch last_epoch = no_epoch;
        Offset committed = no_offset;
        /// Where to start while there is no position. Unset means at the committed offset.
        std::optional<OffsetReset> reset = {};
        bool is_paused = false;
        /// Batches that were fetched but not yet returned by `poll`. Transaction markers and
        /// aborted batches have no records.
        std::deque<RecordBatch> buffer = {};
        BrokerId fetched_from = no_broker;
    };
    /// The consumer's state in its group. The caller's thread starts each join, and the heartbeat
    /// thread carries it out.
    enum class Membership : std::uint8_t { outside, joining, member };

    void wake_threads() override;

    // These methods run on the caller's thread. The background threads also call `move_to`,
    // `assignment`, `uncommitted` and `commit`.
    bool has_rebalance_work() const;
    void take_part_in_rebalance();
    void apply_assignment(const std::vector<TopicPartition>& partitions);
    void revoke(const std::vector<TopicPartition>& partitions);
    void drop(const std::vector<TopicPartition>& partitions);
    void find_positions(Instant deadline);
    std::vector<ConsumerRecord> take_records();
    void move_to(TopicPartition partition, Offset position, std::optional<OffsetReset> reset);
    std::vector<TopicPartition> assignment() const;
    std::vector<PartitionOffset> uncommitted() const;
    Error commit(const std::vector<PartitionOffset>& offsets, Instant deadline);

    void run_committer(sim::Process& self);

    void run_heartbeats(sim::Process& self);
    void join_classic_group();
    std::vector<SyncGroup::Assignment> assign(const JoinAnswer& joined);
    /// These two methods send one heartbeat, and return the time until the next is due.
    Duration send_classic_heartbeat();
    Duration send_consumer_heartbeat();
    void handle_group_error(Error error);
    void forget_membership();
    void leave_group();
    std::vector<std::int32_t> partition_counts() const;

    void run_fetcher(sim::Process& self, BrokerId broker);
    /// Buffers the results of a fetch. Returns false if a partition had an error that calls for new
    /// metadata.
    bool store(BrokerId broker, const ConsumerFetchRequest& request,
               std::vector<FetchResult>& results);
    /// Call this when a partition becomes fetchable. Starts missing fetchers, and asks the brokers
    /// to answer the waiting fetches sooner, so that the next fetches can include the partition.
    void restart_fetches();

    ConsumerConfig config_;
    std::vector<TopicId> topics_;
    RebalanceListener listener_;
    std::map<TopicPartition, OwnedPartition> assigned_;
    std::deque<TopicPartition> buffered_;  // Partitions with buffered records, oldest first.
    bool lacks_positions_ = false;
    bool is_polling_ = false;
    Instant last_poll_{};
    Signal poll_has_work_;

    Membership membership_ = Membership::outside;
    GroupMember member_;
    GroupMember last_valid_member_;
    bool must_rejoin_ = true;
    bool has_lost_partitions_ = false;
    bool must_report_assignment_ = false;
    std::optional<std::vector<TopicPartition>> new_assignment_;
    // Partitions per topic when this consumer last computed the assignment. Empty unless it leads a
    // classic group.
    std::vector<std::int32_t> counts_when_assigned_;
    Signal heartbeat_has_work_;

    std::map<BrokerId, OutdatedFlag> fetchers_;
    Signal fetch_has_work_;

    Instant next_auto_commit_{};
    std::vector<PartitionOffset> async_commit_;
    Signal commit_has_work_;
};

}  // namespace redeliver::model::kafka
