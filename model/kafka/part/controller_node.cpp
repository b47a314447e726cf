#include "model/kafka/part/controller_node.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/coordinator.h"
#include "model/kafka/part/message_tracker.h"
#include "sim/words.h"

namespace redeliver::model::kafka {

namespace {

using namespace std::chrono_literals;

constexpr Duration broker_heartbeat_interval = 2s;

}  // namespace

ControllerNode::ControllerNode(Cluster& cluster)
    : cluster_(cluster), controller_(cluster.options().broker, cluster.options().brokers, {}) {
    const std::vector<TopicOptions>& topics = cluster.options().topics;
    for (TopicId id = 0; id < topics.size(); ++id) {
        controller_.create_topic(topics[id].name, topics[id].config,
                                 place_replicas(id, 0, topics[id].partitions));
        cluster.coordinator().groups().set_partitions(id, topics[id].partitions);
    }
    // At the start, the last broker is the coordinator and the first leads partition 0. With two or
    // more brokers, a story can therefore crash one role without the other.
    view_ = std::make_shared<ClusterView>(
        ClusterView{controller_.metadata(), cluster.options().brokers});
}

void ControllerNode::add_node() {
    const auto boot = [this](sim::World& world, sim::NodeId node) {
        world.spawn(node, [this](sim::Process& self) { write_markers(self); });
        publish();
    };
    node_ = cluster_.host().add_node(
        cluster_, {.name = "controller", .boot = boot, .service = this, .obedient = this});
}

std::vector<std::vector<BrokerId>> ControllerNode::place_replicas(TopicId topic, std::int32_t first,
                                                                  std::int32_t total) const {
    std::vector<std::vector<BrokerId>> all;
    for (std::int32_t partition = first; partition < total; ++partition) {
        std::vector<BrokerId>& replicas = all.emplace_back();
        for (std::int32_t i = 0; i < cluster_.options().topics[topic].replication_factor; ++i)
            replicas.push_back((partition + i) % cluster_.options().brokers + 1);
    }
    return all;
}

void ControllerNode::on_request(sim::ExchangeId exchange) {
    const Instant now = cluster_.world().now();
    const Request& request = cluster_.request(exchange);
    if (const auto* const beat = std::get_if<BrokerHeartbeatRequest>(&request)) {
        const Error error = controller_.heartbeat(beat->broker, beat->broker_epoch, now);
        if (error != Error::none)
            cluster_.reply(exchange, {.error = error});
        else
            heartbeats_.push_back({exchange, now + broker_heartbeat_interval});
    } else if (const auto* const start = std::get_if<BrokerRegistrationRequest>(&request)) {
        const auto [error, epoch] =
            controller_.register_broker(start->broker, start->incarnation, now);
        cluster_.reply(exchange, {error, epoch});
    } else if (const auto* const alter = std::get_if<AlterPartitionRequest>(&request)) {
        std::vector<IsrAnswer> answers;
        answers.reserve(alter->entries.size());
        for (const auto& [partition, change] : alter->entries)
            answers.push_back(
                controller_.alter_partition(alter->broker, alter->broker_epoch, partition, change));
        cluster_.reply(exchange, {.body = std::move(answers)});
    } else {
        const auto [topic, total] = std::get<CreatePartitionsRequest>(request);
        const auto count =
            static_cast<std::int32_t>(controller_.metadata().topics[topic].partitions.size());
        if (total > count) {
            controller_.add_partitions(topic, place_replicas(topic, count, total));
            cluster_.coordinator().groups().set_partitions(topic, total);
        }
        cluster_.reply(exchange, {.error = total < count ? Error::invalid_request : Error::none});
    }
    publish();
}

void ControllerNode::on_timer() {
    controller_.expire(cluster_.world().now());
    publish();
}

void ControllerNode::on_restart() { controller_.fail_over(cluster_.world().now()); }

bool ControllerNode::understands(std::string_view words) const {
    return kafka_part().orders->understands(words);
}

bool ControllerNode::obey(std::string_view words, Duration lasts) {
    return cluster_.coordinator().obey(words, lasts);
}

void ControllerNode::publish() {
    const Metadata& metadata = controller_.metadata();
    if (metadata.version != view_->metadata.version) {
        BrokerId coordinator = view_->coordinator;
        if (coordinator == no_broker || metadata.broker(coordinator).is_fenced) {
            coordinator = cluster_.options().brokers;
            while (coordinator > 0 && metadata.broker(coordinator).is_fenced) --coordinator;
            if (coordinator == 0) coordinator = no_broker;
        }
        const View before =
            std::exchange(view_, std::make_shared<ClusterView>(ClusterView{metadata, coordinator}));
        record_changes(before->metadata, metadata);
    }

    const Instant now = cluster_.world().now();
    Instant next = controller_.next_deadline().value_or(Instant::max());
    std::erase_if(heartbeats_, [&](const ParkedHeartbeat& parked) {
        if (!cluster_.world().network().is_owed(parked.exchange)) return true;
        const auto& beat = std::get<BrokerHeartbeatRequest>(cluster_.request(parked.exchange));
        if (beat.known == view_ && now < parked.until) {
            next = std::min(next, parked.until);
            return false;
        }
        cluster_.reply(parked.exchange, {.body = view_});
        return true;
    });
    cluster_.world().set_timer(node_, next);
}

void ControllerNode::record_changes(const Metadata& before, const Metadata& after) {
    cluster_.note_change();
    for (BrokerId id = 1; id <= cluster_.options().brokers; ++id) {
        if (before.broker(id).is_fenced || !after.broker(id).is_fenced) continue;
        cluster_.world().set_cause(cluster_.world().node(cluster_.broker(id).node()).trouble);
        cluster_.record<BrokerFenced>(node_, broker_name(id), {});
    }
    const sim::StepNumber cause = cluster_.world().cause();
    for (TopicId topic = 0; topic < after.topics.size(); ++topic) {
        const std::vector<PartitionState>& old_states = before.topics[topic].partitions;
        const std::vector<PartitionState>& states = after.topics[topic].partitions;
        if (states.size() > old_states.size())
            cluster_.record<PartitionsAdded>(node_, after.topics[topic].name,
                                             sim::counted(states.size(), "partition"));
        for (std::size_t number = 0; number < old_states.size(); ++number) {
            const TopicPartition partition{topic, static_cast<std::int32_t>(number)};
            const PartitionState& old = old_states[number];
            const PartitionState& state = states[number];
            // Skip partitions that no producer has used, to keep timelines short.
            if (state == old || !cluster_.tracker().is_used(partition)) continue;
            cluster_.world().set_cause(cause);
            if (state.isr.size() < old.isr.size()) cluster_.host().reach(RarePath::isr_shrank);
            if (state.leader == old.leader) {
                if (state.isr != old.isr)
                    cluster_.record<IsrChanged>(node_, cluster_.name_of(partition),
                                                Cluster::names_of(state.isr));
                continue;
            }
            std::string how = "it has none";
            if (state.leader != no_broker) {
                const bool is_unclean = std::ranges::count(old.isr, state.leader) == 0 &&
                                        std::ranges::count(old.elr, state.leader) == 0;
                how = fmt::format("{} is elected{}, in epoch {}", broker_name(state.leader),
                                  is_unclean ? " uncleanly" : "", state.leader_epoch);
                cluster_.host().reach(RarePath::leader_changed);
                if (is_unclean) cluster_.host().reach(RarePath::unclean_election);
            }
            cluster_.record<LeaderChanged>(node_, cluster_.name_of(partition), how);
        }
    }
}

/// Writes the commit and abort markers of transactions. In Kafka the transaction coordinator does
/// this. Here the controller does, because a simulated broker has no connection to itself.
void ControllerNode::write_markers(sim::Process& self) {
    std::vector<sim::ConnectionId> connections;
    Coordinator& coordinator = cluster_.coordinator();
    while (true) {
        while (coordinator.transactions().pending_markers().empty()) markers_pending_.wait(self);
        for (auto id = static_cast<BrokerId>(connections.size()); id < cluster_.options().brokers;)
            connections.push_back(
                cluster_.world().network().connect(node_, cluster_.broker(++id).node()));
        const Markers markers = coordinator.transactions().pending_markers().front();
        const RecordBatch marker{
            .producer = markers.producer, .is_transactional = true, .marker = markers.result};
        for (const TopicPartition partition : markers.partitions) {
            while (true) {
                if (const BrokerId leader = view_->metadata.partition(partition).leader;
                    leader != no_broker) {
                    const Reply reply = await_reply(
                        self, cluster_.send(
                                  self, connections[static_cast<std::size_t>(leader - 1)],
                                  WriteTxnMarkersRequest{{.entries = {{partition, marker}}}}, 30s));
                    const Error error =
                        reply.error != Error::none
                            ? reply.error
                            : std::get<std::vector<AppendResult>>(reply.body).front().error;
                    // INVALID_PRODUCER_EPOCH means that a newer epoch has already ended this
                    // transaction, so no retry is needed.
                    if (error == Error::none || error == Error::invalid_producer_epoch) break;
                }
                self.sleep_for(100ms);
            }
        }
        coordinator.markers_written(node_, markers);
    }
}

}  // namespace redeliver::model::kafka
