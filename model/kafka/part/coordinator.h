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
/// state in replicated topics. Here it simply moves to the next broker, and is never lost.
class Coordinator {
public:
    explicit Coordinator(Cluster& cluster);

    GroupCoordinator& groups() { return groups_; }
    TransactionCoordinator& transactions() { return transactions_; }

    /// A broker has a new view, which may give it the role or take it away.
    void view_applied(BrokerId broker, const ClusterView& view);
    void broker_crashed(BrokerId broker);
    /// Answers a request about a group or a transaction, now or later.
    void handle(BrokerId broker, sim::ExchangeId exchange);
    /// When this broker must call `expire`.
    Instant next_deadline(BrokerId broker) const;
    void expire(BrokerId broker);
    void markers_written(sim::NodeId writer, const Markers& markers);
    /// The admin commands about groups. False if nothing has changed.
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

    /// A broker that the controller has replaced could not write to the internal topics.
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
    std::vector<PendingCommit> pending_commits_;  // Of open transactions, for the tracker.
};

}  // namespace redeliver::model::kafka
