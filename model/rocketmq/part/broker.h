#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/queue/part/server.h"
#include "model/rocketmq/core/broker.h"
#include "model/rocketmq/part/client.h"
#include "model/rocketmq/part/steps.h"

namespace redeliver::model::rocketmq {

const PartInfo& rocketmq_part();

/// One RocketMQ broker in a simulated trial, on a node called `rocketmq`. A crash of the process
/// loses no message. A lost machine loses those that are not flushed.
class SimulatedBroker : public queue::Server {
public:
    SimulatedBroker(const queue::Host& host, Options options);

    const PartInfo& info() const final { return rocketmq_part(); }
    void tables(std::vector<Table>& all) const final;
    std::optional<Backlog> backlog() const final;
    std::uint64_t changes() const final { return steps_; }

private:
    friend class Producer;
    friend class Consumer;

    void advance() final;
    std::optional<sim::WallTime> next_deadline() const final { return core_.next_deadline(); }
    void on_disconnect(sim::SessionNumber session) final;
    void on_crash(sim::CrashOf what) final;
    /// Records the events of `core_` as steps. `client` is the node that has caused them.
    void record_events(sim::NodeId client);
    Received received(const Stored& message) const;
    template <Action action>
    void log(sim::NodeId actor, sim::Subject about, std::string_view place = {},
             std::string_view text = {}, std::uint32_t count = 0) {
        ++steps_;
        world().record(actor, about,
                       Step<action>{{world().intern(place), world().intern(text),
                                     static_cast<std::uint32_t>(node()), count}});
    }
    /// Sends a request and blocks until its reply. Returns nullopt if no reply arrives.
    std::optional<queue::Reply> call(sim::ConnectionId connection, std::string_view operation,
                                     sim::Subject about, queue::Request request);

    /// For one producer group: the producers that answer transaction checks, and the pending
    /// checks.
    struct Checks {
        std::set<sim::SessionNumber> producers;
        std::deque<Received> waiting;
    };

    Broker core_;
    /// The simulated message for each msgId, at index msgId - 1.
    std::vector<sim::Subject> subjects_;
    std::map<std::string, Checks> checks_;
    /// The latest session of each consumer.
    std::map<ClientId, sim::SessionNumber> consumers_;
    std::uint32_t consumers_started_ = 0;
    std::uint64_t steps_ = 0;
};

}  // namespace redeliver::model::rocketmq
