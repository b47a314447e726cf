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

/// One broker on its node. broker.cpp serves requests, and broker_tasks.cpp has its own threads.
class Broker final : public sim::Service, public sim::Obedient {
public:
    Broker(Cluster& cluster, BrokerId id);

    sim::NodeId node() const { return node_; }
    /// Null if this broker has no replica of the partition.
    const Replica* replica(TopicPartition partition) const { return find(partition); }
    /// Answers the waiting requests that can be answered, and sets the timer for the others.
    void complete_waiting();
    /// A fetch that waits here is outdated.
    void note_outdated_fetch();

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber /*session*/) override { complete_waiting(); }
    void on_timer() override;
    void on_crash(sim::CrashOf of) override;

    bool understands(std::string_view words) const override;
    bool obey(std::string_view words, Duration lasts) override;
    void relent(std::string_view words) override;

private:
    /// A broker reads the next request of a connection only after it has answered the last one.
    struct WaitingProduce {
        sim::ExchangeId exchange;
        sim::SessionNumber session = 0;
        /// Nothing until its turn has come.
        std::optional<std::vector<AppendResult>> results = {};
        Instant flushed_at{};
    };
    struct WaitingFetch {
        sim::ExchangeId exchange;
        Instant since;
        Instant until;
    };
    /// The thread that copies the partitions of one leader.
    struct Fetcher {
        Signal has_work;
        OutdatedFlag is_outdated = std::make_shared<bool>();
    };

    Replica* find(TopicPartition partition) const;
    /// Null unless it believes that it leads the partition.
    Replica* led(TopicPartition partition) const;
    ProduceRequest& produce_request(sim::ExchangeId exchange);
    /// Whether the batch belongs to an open transaction.
    Error verify(const std::string& transactional_id, TopicPartition partition, Replica& replica,
                 const RecordBatch& batch);
    void append(WaitingProduce& waiting);
    bool complete(WaitingProduce& waiting);
    void serve_follower(sim::ExchangeId exchange, const ReplicaFetchRequest& request);
    bool complete(WaitingFetch& waiting);
    bool has_answer(const ConsumerFetchRequest& request) const;
    FetchResult read(const ConsumerFetchRequest::Entry& entry, Isolation isolation) const;
    Reply list_offsets(const ListOffsetsRequest& request) const;
    /// When the disk has finished one more flush.
    Instant flush_done();
    /// After anything that may have changed the replica.
    void follow_up(TopicPartition partition, Replica& replica);

    // Its threads.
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

    // A crash loses the rest.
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
