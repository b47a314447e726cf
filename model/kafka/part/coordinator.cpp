#include "model/kafka/part/coordinator.h"

#include <algorithm>

#include "model/kafka/part/broker.h"
#include "model/kafka/part/consumer.h"
#include "model/kafka/part/controller_node.h"
#include "model/kafka/part/message_tracker.h"
#include "sim/overloaded.h"

namespace redeliver::model::kafka {

Coordinator::Coordinator(Cluster& cluster)
    : cluster_(cluster), groups_(cluster.options().groups), host_(cluster.options().brokers) {}

bool Coordinator::is_active(BrokerId broker) const {
    return broker == host_ && broker == cluster_.controller().view()->coordinator;
}

void Coordinator::view_applied(BrokerId broker, const ClusterView& view) {
    if (view.coordinator != broker) {
        if (host_ == broker) host_ = no_broker;
        std::erase_if(parked_, [&](const auto& each) {
            if (each.second.broker != broker) return false;
            cluster_.reply(each.second.exchange, {.error = Error::not_coordinator});
            return true;
        });
    } else if (host_ != broker && broker == cluster_.controller().view()->coordinator) {
        host_ = broker;
        groups_.fail_over(cluster_.world().now());
        cluster_.note_change();
    }
}

void Coordinator::broker_crashed(BrokerId broker) {
    if (host_ == broker) host_ = no_broker;
    std::erase_if(parked_, [&](const auto& each) { return each.second.broker == broker; });
}

void Coordinator::handle(BrokerId broker, sim::ExchangeId exchange) {
    if (!is_active(broker)) return cluster_.reply(exchange, {.error = Error::not_coordinator});
    if (std::optional<Reply> reply = answer(broker, exchange))
        cluster_.reply(exchange, *std::move(reply));
    send_answers();
}

std::optional<Reply> Coordinator::answer(BrokerId broker, sim::ExchangeId exchange) {
    using Answer = std::optional<Reply>;
    const Instant now = cluster_.world().now();
    const sim::NodeId client = cluster_.world().network().client_of(exchange);
    const auto park = [&] {
        cluster_.note_change();
        parked_.emplace(next_request_, Parked{broker, exchange});
        return next_request_++;
    };
    return std::visit(
        sim::overloaded{[&](const JoinGroup& join) -> Answer {
                            groups_.join(park(), join, now);
                            return {};
                        },
                        [&](const SyncGroup& sync) -> Answer {
                            groups_.sync(park(), sync, now);
                            return {};
                        },
                        [&](const HeartbeatRequest& beat) -> Answer {
                            return Reply{groups_.heartbeat(beat.member, now)};
                        },
                        [&](const LeaveGroupRequest& leave) -> Answer {
                            cluster_.note_change();
                            return Reply{groups_.leave(leave.member, now)};
                        },
                        [&](const ConsumerHeartbeat& beat) -> Answer {
                            ConsumerHeartbeatAnswer answer = groups_.heartbeat(beat, now);
                            if (answer.assignment || beat.owned) cluster_.note_change();
                            const Error error = answer.error;
                            return Reply{error, std::move(answer)};
                        },
                        [&](const OffsetCommitRequest& commit) -> Answer {
                            const Error error = groups_.commit(commit.member, commit.offsets, now);
                            if (error == Error::none)
                                cluster_.tracker().committed(client, cluster_.broker(broker).node(),
                                                             commit.member.group, commit.offsets);
                            return Reply{error};
                        },
                        [&](const OffsetFetchRequest& fetch) -> Answer {
                            std::vector<PartitionOffset> offsets;
                            for (const TopicPartition partition : fetch.partitions) {
                                offsets.push_back(groups_.committed(
                                    fetch.group, partition, GroupCoordinator::Stability::stable));
                                if (offsets.back().error != Error::none)
                                    return Reply{offsets.back().error};
                            }
                            return Reply{.body = std::move(offsets)};
                        },
                        [&](const InitProducerIdRequest& init) -> Answer {
                            const auto [error, producer] = transactions_.init_producer(
                                init.who.transactional_id, init.timeout, init.who.producer, now);
                            return Reply{error, producer};
                        },
                        [&](const AddPartitionsToTxnRequest& add) -> Answer {
                            return Reply{transactions_.add_partitions(
                                add.who.transactional_id, add.who.producer, {add.partition}, now)};
                        },
                        [&](const AddOffsetsToTxnRequest& add) -> Answer {
                            return Reply{transactions_.add_offsets(
                                add.who.transactional_id, add.who.producer, add.group, now)};
                        },
                        [&](const TxnOffsetCommitRequest& request) -> Answer {
                            const auto& [who, commit] = request;
                            Error error = transactions_.verify(who.transactional_id, who.producer,
                                                               commit.member.group);
                            if (error == Error::none)
                                error = groups_.commit(commit.member, commit.offsets, who.producer,
                                                       now);
                            if (error == Error::none)
                                pending_commits_.push_back({client, who.producer.id, commit});
                            return Reply{error};
                        },
                        [&](const EndTxnRequest& end) -> Answer {
                            return Reply{transactions_.end_transaction(
                                end.who.transactional_id, end.who.producer, end.result, now)};
                        },
                        [](const auto&) -> Answer { return Reply{Error::invalid_request}; }},
        std::as_const(cluster_.request(exchange)));
}

void Coordinator::send_answers() {
    for (DelayedAnswer& each : groups_.take_answers()) {
        cluster_.note_change();
        const auto parked = parked_.extract(each.request);
        if (parked.empty()) continue;
        std::visit(
            [&](auto& answer) {
                const Error error = answer.error;
                cluster_.reply(parked.mapped().exchange, {error, std::move(answer)});
            },
            each.answer);
    }
    if (!transactions_.pending_markers().empty()) cluster_.controller().markers_pending();
}

Instant Coordinator::next_deadline(BrokerId broker) const {
    if (!is_active(broker)) return Instant::max();
    return std::min(groups_.next_deadline().value_or(Instant::max()),
                    transactions_.next_deadline().value_or(Instant::max()));
}

void Coordinator::expire(BrokerId broker) {
    const Instant now = cluster_.world().now();
    if (next_deadline(broker) > now) return;
    groups_.expire(now);
    transactions_.expire(now);
    cluster_.note_change();
    send_answers();
}

void Coordinator::markers_written(sim::NodeId writer, const Markers& markers) {
    const bool is_commit = markers.result == TransactionResult::commit;
    if (!is_commit) cluster_.host().reach(RarePath::transaction_aborted);
    cluster_.record<TransactionEnded>(writer, markers.transactional_id,
                                      is_commit ? "committed" : "aborted");
    groups_.complete_transaction(markers.producer.id, markers.result);
    std::erase_if(pending_commits_, [&](const PendingCommit& each) {
        if (each.producer != markers.producer.id) return false;
        if (is_commit)
            cluster_.tracker().committed(each.client, writer, each.commit.member.group,
                                         each.commit.offsets);
        return true;
    });
    transactions_.markers_written(markers.transactional_id);
}

bool Coordinator::obey(std::string_view words, Duration lasts) {
    if (words == orders::join_member) return add_member(lasts);
    return words.starts_with(orders::expel) && expel(words.substr(orders::expel.size()));
}

bool Coordinator::expel(std::string_view node) {
    if (host_ == no_broker || !is_active(host_)) return false;
    bool has_expelled = false;
    for (const GroupDescription& group : groups_.describe())
        for (const GroupDescription::Member& member : group.members)
            if (client_of_member(member.id) == node)
                has_expelled |= groups_.expel(group.name, member.id, cluster_.world().now());
    cluster_.note_change();
    send_answers();
    cluster_.broker(host_).complete_waiting();
    return has_expelled;
}

bool Coordinator::add_member(Duration lasts) {
    const std::string& group = cluster_.tracker().settling_group();
    const auto subscription = cluster_.tracker().subscriptions().find(group);
    const sim::NodeId node = cluster_.controller().node();
    if (subscription == cluster_.tracker().subscriptions().end() ||
        !cluster_.world().node(node).is_alive)
        return false;
    std::vector<std::string> topics;
    for (const TopicId topic : subscription->second.topics)
        topics.push_back(cluster_.options().topics[topic].name);
    const ConsumerConfig config{.group = group,
                                .client_id = "newcomer",
                                .protocol = subscription->second.protocol,
                                .auto_commit = AutoCommit::off,
                                .auto_offset_reset = OffsetReset::earliest};
    cluster_.world().spawn(node, [this, config, topics, lasts](sim::Process&) {
        Consumer consumer(cluster_, config);
        consumer.subscribe(topics, {.on_assigned = [&](const auto& added) {
                               for (const TopicPartition partition : added)
                                   consumer.pause(partition);
                           }});
        consumer.poll(lasts);
        consumer.close();
    });
    return true;
}

}  // namespace redeliver::model::kafka
