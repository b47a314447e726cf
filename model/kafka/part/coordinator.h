#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/kafka/core/group_coordinator.h"
#include "model/kafka/core/transaction_coordinator.h"
#include "model/kafka/part/cluster.h"

namespace redeliver::model::kafka {

/// The group and transaction coordinators, on whichever broker has that role. Kafka keeps their
/// state in replicated topics. Here the next coordinator simply takes over what those topics would
/// hold.
class Coordinator {
public:
    explicit Coordinator(Cluster& cluster);

    GroupCoordinator& groups() { return groups_; }
    TransactionCoordinator& transactions() { return transactions_; }

    /// Call this when a broker gets new metadata, which may start or end its role as coordinator.
    void view_applied(BrokerId broker, const ClusterView& view);
    void broker_crashed(BrokerId broker);
    /// Answers a request about a group or a transaction, now or later.
    void handle(BrokerId broker, sim::ExchangeId exchange);
    /// The time at which this broker must call `expire`, or `Instant::max()` if it need not.
    Instant next_deadline(BrokerId broker) const;
    void expire(BrokerId broker);
    void markers_written(sim::NodeId writer, const Markers& markers);
    /// Runs the admin command "join group" or "expel NODE". Returns false if it had no effect.
    bool obey(std::string_view words, Duration lasts);

private:
    struct Parked {
        BrokerId broker;
        sim::ExchangeId exchange;
    };
    struct PendingCommit {
        sim::NodeId client;
        ProducerId producer;
        OffsetCommitRequest commit;
    };

    /// Whether both the broker and the controller regard this broker as the coordinator. In Kafka,
    /// a coordinator that has been replaced could not write to the internal topics.
    bool is_active(BrokerId broker) const;
    std::optional<Reply> answer(BrokerId broker, sim::ExchangeId exchange);
    void send_answers();
    bool expel(std::string_view node);
    bool add_member(Duration lasts);

    Cluster& cluster_;
    GroupCoordinator groups_;
    TransactionCoordinator transactions_;
    BrokerId host_;
    RequestId next_request_ = 1;
    std::map<RequestId, Parked> parked_;
    // Offset commits of open transactions. They are reported to the MessageTracker when the
    // transaction commits.
    std::vector<PendingCommit> pending_commits_;
};

}  // namespace redeliver::model::kafka
