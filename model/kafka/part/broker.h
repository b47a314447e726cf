#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/kafka/part/cluster.h"
#include "model/kafka/part/signal.h"

namespace redeliver::model::kafka {

/// One simulated broker on its node. broker.cpp serves requests, and broker_tasks.cpp has the
/// background threads.
class Broker final : public sim::Service, public sim::Obedient {
public:
    Broker(Cluster& cluster, BrokerId id);

    sim::NodeId node() const { return node_; }
    /// Null if this broker has no replica of the partition.
    const Replica* replica(TopicPartition partition) const { return find(partition); }
    /// Answers the waiting requests that can be answered, and sets the timer for the others.
    void complete_waiting();
    /// Call this when a consumer or follower wants to replace a fetch that still waits here for
    /// records, for example to add a partition. The sender must first set the fetch's
    /// `OutdatedFlag`. Wakes the broker, so that it answers that fetch sooner.
    void note_outdated_fetch();

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber /*session*/) override { complete_waiting(); }
    void on_timer() override;
    void on_crash(sim::CrashOf of) override;

    bool understands(std::string_view words) const override;
    bool obey(std::string_view words, Duration lasts) override;
    void relent(std::string_view words) override;

private:
    /// A produce request that is not answered yet. The broker handles the produce requests of one
    /// connection in order, and one at a time.
    struct WaitingProduce {
        sim::ExchangeId exchange;
        sim::SessionNumber session = 0;
        /// Unset until the earlier requests of the connection are answered and this one is
        /// appended.
        std::optional<std::vector<AppendResult>> results = {};
        Instant flushed_at{};
    };
    struct WaitingFetch {
        sim::ExchangeId exchange;
        Instant since;
        Instant until;
    };
    /// State of the thread that replicates partitions from one leader.
    struct Fetcher {
        Signal has_work;
        OutdatedFlag is_outdated = std::make_shared<bool>();
    };

    Replica* find(TopicPartition partition) const;
    /// The partition's replica if this broker believes that it is the leader, or null.
    Replica* led(TopicPartition partition) const;
    ProduceRequest& produce_request(sim::ExchangeId exchange);
    /// Checks that the batch belongs to an open transaction.
    Error verify(const std::string& transactional_id, TopicPartition partition, Replica& replica,
                 const RecordBatch& batch);
    void append(WaitingProduce& waiting);
    bool complete(WaitingProduce& waiting);
    void serve_follower(sim::ExchangeId exchange, const ReplicaFetchRequest& request);
    bool complete(WaitingFetch& waiting);
    bool has_answer(const ConsumerFetchRequest& request) const;
    FetchResult read(const ConsumerFetchRequest::Entry& entry, Isolation isolation) const;
    Reply list_offsets(const ListOffsetsRequest& request) const;
    /// Queues one more flush on the disk, and returns the time at which it will finish.
    Instant flush_done();
    /// Call this after anything that may have changed the replica. Reports removed batches and the
    /// high watermark to the MessageTracker, and wakes the thread that sends ISR changes.
    void follow_up(TopicPartition partition, Replica& replica);

    // The methods below start, update or run the broker's background threads.
    void boot(sim::World& world);
    void keep_session(sim::Process& self);
    void apply(View view);
    void copy_from(sim::Process& self, BrokerId leader);
    void send_isr_changes(sim::Process& self);
    void run_periodic_tasks(sim::Process& self);
    template <class Visit>
    void for_each_replica(Visit visit) {
        for (TopicId topic = 0; topic < replicas_.size(); ++topic)
            for (std::size_t number = 0; number < replicas_[topic].size(); ++number)
                if (const auto& replica = replicas_[topic][number])
                    visit(TopicPartition{topic, static_cast<std::int32_t>(number)}, *replica);
    }

    Cluster& cluster_;
    BrokerId id_;
    sim::NodeId node_ = sim::NodeId::none;
    std::vector<std::vector<std::unique_ptr<Replica>>> replicas_;  // By topic and partition.

    // A crash resets the members below, except `isr_change_pending_` and `disk_busy_until_`.
    View view_;
    std::int64_t epoch_;
    std::vector<WaitingProduce> produces_;
    std::vector<WaitingFetch> fetches_;
    std::map<BrokerId, Fetcher> fetchers_;
    Signal isr_change_pending_;
    Instant disk_busy_until_{};
    std::uint32_t stalls_ = 0;
    std::uint32_t produces_to_refuse_ = 0;
};

}  // namespace redeliver::model::kafka
