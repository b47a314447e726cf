#pragma once

#include <vector>

#include "model/kafka/core/controller.h"
#include "model/kafka/part/cluster.h"
#include "model/kafka/part/signal.h"

namespace redeliver::model::kafka {

/// One node that simulates the whole controller quorum. It loses no metadata when it crashes.
class ControllerNode final : public sim::Service, public sim::Obedient {
public:
    explicit ControllerNode(Cluster& cluster);
    /// Adds the controller's node. Call this after creating the brokers, so their nodes come first.
    void add_node();

    sim::NodeId node() const { return node_; }
    const View& view() const { return view_; }
    /// Wakes the thread that writes markers, because a transaction has been committed or aborted.
    void markers_pending() { markers_pending_.notify(); }

    void on_request(sim::ExchangeId exchange) override;
    void on_disconnect(sim::SessionNumber /*session*/) override {}
    void on_timer() override;
    void on_crash(sim::CrashOf /*of*/) override { heartbeats_.clear(); }
    void on_restart() override;

    // These two methods handle admin commands, which a story may send to any Kafka node. The
    // controller runs only the commands about consumer groups.
    bool understands(std::string_view words) const override;
    bool obey(std::string_view words, Duration lasts) override;

private:
    struct ParkedHeartbeat {
        sim::ExchangeId exchange;
        Instant until;
    };

    std::vector<std::vector<BrokerId>> place_replicas(TopicId topic, std::int32_t first,
                                                      std::int32_t total) const;
    /// Takes a new snapshot of the metadata if it has changed, and sets the timer. Answers each
    /// waiting broker heartbeat whose interval is over or whose broker has older metadata.
    void publish();
    void record_changes(const Metadata& before, const Metadata& after);
    void write_markers(sim::Process& self);

    Cluster& cluster_;
    Controller controller_;
    sim::NodeId node_ = sim::NodeId::none;
    View view_;
    std::vector<ParkedHeartbeat> heartbeats_;
    Signal markers_pending_;
};

}  // namespace redeliver::model::kafka
