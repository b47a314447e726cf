#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/part/info.h"
#include "model/kafka/part/options.h"
#include "model/kafka/part/requests.h"
#include "model/kafka/part/steps.h"

namespace redeliver::model::kafka {

class Broker;
class ControllerNode;
class Coordinator;
class MessageTracker;

/// Kafka in a simulated trial: brokers called `kafka-1` and so on, and a node called `controller`.
class Cluster : public Part {
public:
    /// Callbacks into the simulated system that contains this cluster.
    struct Host {
        sim::World& world;
        std::function<sim::NodeId(const Part&, sim::NodeSpec)> add_node;
        /// Starts a process on the caller's node that may run the user's callbacks.
        std::function<void(std::function<void()>)> spawn;
        std::function<void(RarePath)> reach;
    };

    /// Check the options first: `refusal_of(options)` must return nothing.
    Cluster(Host host, ClusterOptions options);
    ~Cluster() override;
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    const PartInfo& info() const override { return kafka_part(); }
    void tables(std::vector<Table>& all) const override;
    std::uint64_t changes() const override { return changes_; }
    std::optional<Backlog> backlog() const override;
    /// Role names by which a fault can target a broker. `leader:orders-0` names a partition. Plain
    /// `leader` and `follower` refer to the partition that a client last produced to or consumed
    /// from.
    std::vector<std::string> selectors() const override;
    sim::NodeId select(std::string_view selector) const override;

    /// Throws std::logic_error for a topic that the options do not have.
    TopicId topic_id(std::string_view name) const;
    /// The partition's name, such as `orders-0`.
    std::string name_of(TopicPartition partition) const;
    /// The group's consumer lag: how many offsets it is behind, summed over the topic's partitions.
    std::uint64_t lag(const std::string& group, std::string_view topic) const;
    /// Grows a topic to `total` partitions, and blocks the calling actor until that is done. Kafka
    /// cannot remove partitions, so a smaller number gets INVALID_REQUEST.
    Error create_partitions(std::string_view topic, std::int32_t total);

    // The methods below are for the cluster's own nodes and clients.

    const ClusterOptions& options() const { return options_; }
    const Host& host() const { return host_; }
    sim::World& world() const { return host_.world; }
    Broker& broker(BrokerId id) const { return *brokers_[static_cast<std::size_t>(id - 1)]; }
    ControllerNode& controller() const { return *controller_; }
    Coordinator& coordinator() const { return *coordinator_; }
    MessageTracker& tracker() const { return *tracker_; }

    Ticket send(sim::Process& self, sim::ConnectionId connection, Request request, Duration timeout,
                sim::Subject about = sim::Subject::none);
    /// The request of this exchange (one request and its reply). Valid until it is answered.
    Request& request(sim::ExchangeId exchange) { return exchanges_[exchange].request; }
    /// Sends the reply, unless the client is gone.
    void reply(sim::ExchangeId exchange, Reply reply);

    /// A unique number for a member id in the consumer protocol. A real client picks a random id.
    std::uint32_t next_member_number() { return ++members_; }
    /// Notes that a client may wait up to `longest` for an answer. While messages are unfinished,
    /// `backlog` reports a deadline after that wait, so that the trial does not give up too early.
    void note_wait(Duration longest) {
        waits_until_ = std::max(waits_until_, world().now() + longest);
    }
    void note_change() { ++changes_; }
    void note_use(TopicPartition partition) { last_used_ = partition; }
    /// Lists sorted partitions, and names each topic once: `orders-0,2 payments-1`.
    std::string names_of(const std::vector<TopicPartition>& partitions) const;
    /// Lists brokers, such as `kafka-1, kafka-3`. An empty list gives `none`.
    static std::string names_of(const std::vector<BrokerId>& brokers);
    template <class Step>
    void record(sim::NodeId actor, std::string_view what, std::string_view how) {
        note_change();
        const Step step{.what = world().intern(what), .how = world().intern(how)};
        world().record(actor, sim::subject_of(actor), step);
    }

private:
    Host host_;
    ClusterOptions options_;
    std::array<sim::OperationKind, operation_names.size()> operations_{};
    Exchanges exchanges_;
    std::unique_ptr<Coordinator> coordinator_;
    std::unique_ptr<MessageTracker> tracker_;
    std::unique_ptr<ControllerNode> controller_;
    std::vector<std::unique_ptr<Broker>> brokers_;
    TopicPartition last_used_;
    std::uint64_t changes_ = 0;
    std::uint32_t members_ = 0;
    Instant waits_until_{};
};

/// The name of the broker's node, such as `kafka-1`.
std::string broker_name(BrokerId id);

}  // namespace redeliver::model::kafka
