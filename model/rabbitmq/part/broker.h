#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "model/queue/part/server.h"
#include "model/rabbitmq/core/node.h"

namespace redeliver::model::rabbitmq {

using queue::Received;

const PartInfo& rabbitmq_part();

/// The broker closes a connection that has been silent for this long.
inline constexpr sim::Duration heartbeat_timeout = std::chrono::seconds{60};

/// The exchanges, queues and bindings that exist from the start, as in RabbitMQ's definitions file.
struct Definitions {
    struct Exchange {
        std::string name;
        ExchangeSettings settings = {};
    };
    struct Queue {
        std::string name;
        QueueSettings settings = {};
        /// If true, promises count a message that reaches this queue as dead-lettered. Do not set
        /// it for a retry queue.
        bool holds_dead_letters = false;
    };
    struct Binding {
        std::string exchange;
        std::string queue;
        std::string key = {};
    };

    std::vector<Exchange> exchanges = {};
    std::vector<Queue> queues = {};
    std::vector<Binding> bindings = {};
};

/// RabbitMQ in a simulated trial, on a node called `rabbitmq`.
class SimulatedNode : public queue::Server {
public:
    /// Throws a Refusal for definitions that RabbitMQ would refuse.
    SimulatedNode(const queue::Host& host, const Definitions& definitions);

    /// Adds a queue during a trial, unless it exists. No request is sent, so no fault can fail it.
    void define(const Definitions::Queue& queue) {
        core_.declare_queue(queue.name, queue.settings);
    }

    const PartInfo& info() const final { return rabbitmq_part(); }
    void tables(std::vector<Table>& all) const final;
    std::optional<Backlog> backlog() const final;

private:
    friend class Channel;

    /// The broker's state for one connection. Each connection has one channel, whose `ChannelId` is
    /// the connection's session number.
    struct Peer {
        sim::NodeId node = sim::NodeId::none;
        sim::WallTime last_heard{};
        bool is_auto_ack = false;
        /// Messages that the broker has delivered, but that have not reached the client yet.
        std::vector<Received> outgoing = {};
    };

    void advance() final;
    std::optional<sim::WallTime> next_deadline() const final;
    void on_request(sim::ExchangeId exchange) final;
    void on_disconnect(sim::SessionNumber session) final;
    void on_crash(sim::CrashOf) final { peers_.clear(); }
    void on_restart() final;

    Routed publish(sim::NodeId sender, sim::Subject about, Message message);
    void push_messages();
    void close(ChannelId channel, std::string_view why);
    /// Records the events of `core_` as steps. Reports print `why_requeued` after "because".
    void record_events(sim::NodeId client, std::string_view why_requeued = "its channel is closed");

    Node core_;
    std::set<std::string> dead_letter_queues_;
    std::map<ChannelId, Peer> peers_;
    sim::OperationKind open_ = world().operation("channel.open");
    sim::OperationKind close_ = world().operation("channel.close");
    sim::OperationKind bind_ = world().operation("queue.bind");
    sim::OperationKind publish_ = world().operation("basic.publish");
    sim::OperationKind consume_ = world().operation("basic.consume");
    sim::OperationKind deliver_ = world().operation("basic.deliver");
    sim::OperationKind ack_ = world().operation("basic.ack");
    sim::OperationKind nack_ = world().operation("basic.nack");
};

}  // namespace redeliver::model::rabbitmq
