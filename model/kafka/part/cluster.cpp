#include "model/kafka/part/cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/controller_node.h"
#include "model/kafka/part/coordinator.h"
#include "model/kafka/part/message_tracker.h"

namespace redeliver::model::kafka {

namespace {

/// Hashes a reply for the trial's fingerprint. All empty fetches have the same hash, so that the
/// search for faults can recognise repeated fetches that return nothing.
std::uint64_t content_of(const Reply& reply) {
    auto content = static_cast<std::uint64_t>(reply.error);
    const auto add = [&](Error error, Offset offset) {
        content = sim::mix(sim::mix(content, static_cast<std::uint64_t>(error)),
                           static_cast<std::uint64_t>(offset));
    };
    if (const auto* const appends = std::get_if<std::vector<AppendResult>>(&reply.body))
        for (const AppendResult& each : *appends) add(each.error, each.base_offset);
    if (const auto* const fetches = std::get_if<std::vector<FetchResult>>(&reply.body))
        for (const FetchResult& each : *fetches)
            if (each.error != Error::none || !each.batches.empty())
                add(each.error,
                    each.batches.empty() ? no_offset : each.batches.back().end_offset());
    return content;
}

}  // namespace

std::string broker_name(BrokerId id) { return "kafka-" + std::to_string(id); }

std::optional<Refusal> refusal_of(const ClusterOptions& options) {
    if (options.brokers < 1) return Refusal{"brokers", "a cluster needs at least one broker"};
    if (options.topics.empty()) return Refusal{"topics", "a cluster needs at least one topic"};
    for (const TopicOptions& topic : options.topics) {
        if (std::ranges::count(options.topics, topic.name, &TopicOptions::name) > 1)
            return Refusal{"topics", fmt::format("two topics are called '{}'", topic.name)};
        if (topic.partitions < 1)
            return Refusal{"num.partitions",
                           fmt::format("the topic '{}' needs at least one partition", topic.name)};
        if (topic.replication_factor < 1 || topic.replication_factor > options.brokers)
            return Refusal{"replication.factor",
                           fmt::format("each replica needs its own broker, so it can be 1 to {}",
                                       options.brokers)};
    }
    return {};
}

Cluster::Cluster(Host host, ClusterOptions options)
    : host_(std::move(host)), options_(std::move(options)) {
    for (std::size_t i = 0; i < operations_.size(); ++i)
        operations_[i] = world().operation(operation_names[i]);
    coordinator_ = std::make_unique<Coordinator>(*this);
    tracker_ = std::make_unique<MessageTracker>(*this);
    controller_ = std::make_unique<ControllerNode>(*this);
    for (BrokerId id = 1; id <= options_.brokers; ++id)
        brokers_.push_back(std::make_unique<Broker>(*this, id));
    controller_->add_node();
}

Cluster::~Cluster() = default;

TopicId Cluster::topic_id(std::string_view name) const {
    const auto found = std::ranges::find(options_.topics, name, &TopicOptions::name);
    if (found == options_.topics.end())
        throw std::logic_error(fmt::format("Kafka has no topic '{}'; add it to its options", name));
    return static_cast<TopicId>(found - options_.topics.begin());
}

std::string Cluster::name_of(TopicPartition partition) const {
    return options_.topics[partition.topic].name + '-' + std::to_string(partition.partition);
}

std::string Cluster::names_of(const std::vector<TopicPartition>& partitions) const {
    std::string text;
    for (std::size_t i = 0; i < partitions.size(); ++i) {
        if (i > 0 && partitions[i].topic == partitions[i - 1].topic)
            text += ',' + std::to_string(partitions[i].partition);
        else
            text.append(i == 0 ? "" : " ").append(name_of(partitions[i]));
    }
    return text;
}

std::string Cluster::names_of(const std::vector<BrokerId>& brokers) {
    std::string text;
    for (const BrokerId id : brokers) text += (text.empty() ? "" : ", ") + broker_name(id);
    return text.empty() ? "none" : text;
}

Ticket Cluster::send(sim::Process& self, sim::ConnectionId connection, Request request,
                     Duration timeout, sim::Subject about) {
    const sim::RequestTo to{.connection = connection,
                            .operation = operations_[request.index()],
                            .subject = about,
                            .timeout = timeout};
    return sim::send(self, exchanges_, to, std::move(request));
}

void Cluster::reply(sim::ExchangeId exchange, Reply reply) {
    if (!world().network().is_owed(exchange)) return;
    const std::uint64_t content = content_of(reply);
    exchanges_[exchange].reply = std::move(reply);
    world().network().reply(exchange, content);
}

std::uint64_t Cluster::lag(const std::string& group, std::string_view topic) const {
    return tracker_->lag(group, topic_id(topic));
}

Error Cluster::create_partitions(std::string_view topic, std::int32_t total) {
    sim::Process* const self = sim::Process::current();
    if (self == nullptr) throw std::logic_error("only an actor can call create_partitions()");
    const sim::ConnectionId connection =
        world().network().connect(self->node(), controller_->node());
    const CreatePartitionsRequest request{topic_id(topic), total};
    return await_reply(*self, send(*self, connection, request, std::chrono::seconds{30})).error;
}

std::optional<Backlog> Cluster::backlog() const {
    // After a timeout, a client may need several more requests to get going again.
    constexpr Duration recovery = std::chrono::minutes{2};
    const TransactionCoordinator& transactions = coordinator_->transactions();
    Backlog backlog{.unread = tracker_->unfinished(),
                    .unacknowledged = transactions.pending_markers().size()};
    if (!backlog.is_empty())
        backlog.next_deadline =
            std::max(waits_until_, transactions.next_deadline().value_or(Instant{})) + recovery;
    return backlog;
}

std::vector<std::string> Cluster::selectors() const {
    std::vector<std::string> all = {"leader", "follower", "coordinator"};
    for (TopicId topic = 0; topic < options_.topics.size(); ++topic) {
        if (options_.topics[topic].holds != Holds::messages) continue;
        for (std::int32_t number = 0; number < options_.topics[topic].partitions; ++number)
            for (const char* const role : {"leader:", "follower:"})
                all.push_back(role + name_of({topic, number}));
    }
    return all;
}

sim::NodeId Cluster::select(std::string_view selector) const {
    const ClusterView& view = *controller_->view();
    BrokerId chosen = view.coordinator;
    if (selector != "coordinator") {
        TopicPartition partition = last_used_;
        if (const std::size_t colon = selector.find(':'); colon != std::string_view::npos) {
            const std::size_t dash = selector.rfind('-');
            partition = {topic_id(selector.substr(colon + 1, dash - colon - 1)),
                         std::stoi(std::string(selector.substr(dash + 1)))};
        }
        const PartitionState& state = view.metadata.partition(partition);
        chosen = state.leader;
        if (selector.starts_with("follower")) {
            const auto follower =
                std::ranges::find_if(state.isr, [&](BrokerId id) { return id != state.leader; });
            chosen = follower == state.isr.end() ? no_broker : *follower;
        }
    }
    return chosen == no_broker ? sim::NodeId::none : broker(chosen).node();
}

}  // namespace redeliver::model::kafka
