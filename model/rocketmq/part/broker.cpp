#include "model/rocketmq/part/broker.h"

#include <array>
#include <utility>

#include "sim/words.h"

namespace redeliver::model::rocketmq {

const PartInfo& rocketmq_part() {
    static constexpr std::array<std::string_view, 1> background = {"HeartBeat"};
    static const PartInfo info{
        .name = "RocketMQ", .steps = rocketmq_steps(), .background = background};
    return info;
}

SimulatedBroker::SimulatedBroker(const queue::Host& host, Options options)
    : Server(host.world), core_(std::move(options)) {
    // Register all operations here, because a fault can name only those that are known before the
    // trial starts.
    for (const char* const name : {"SendMessage", "EndTransaction", "CheckTransactionState",
                                   "PullMessage", "UpdateConsumerOffset", "ConsumerSendMsgBack",
                                   "LockBatchMQ", "UnlockBatchMQ", "HeartBeat"})
        world().operation(name);
    add_node(host, "rocketmq");
}

std::optional<queue::Reply> SimulatedBroker::call(sim::ConnectionId connection,
                                                  std::string_view operation, sim::Subject about,
                                                  queue::Request request) {
    auto outcome = send({connection, world().operation(operation), about}, std::move(request))
                       .await(queue::calling_process());
    if (!outcome.arrived()) return {};
    return std::move(outcome.value());
}

void SimulatedBroker::advance() {
    core_.advance(wall_now());
    record_events(node());
}

void SimulatedBroker::on_disconnect(sim::SessionNumber session) {
    for (const auto& [client, latest] : consumers_)
        if (latest == session) core_.disconnect(client);
    for (auto& [group, checks] : checks_) {
        checks.producers.erase(session);
        if (checks.producers.empty()) checks.waiting.clear();
    }
    settle();
}

void SimulatedBroker::on_crash(sim::CrashOf what) {
    if (what == sim::CrashOf::machine)
        core_.lose_machine();
    else
        core_.crash();
    checks_.clear();
    consumers_.clear();
    record_events(node());
}

Received SimulatedBroker::received(const Stored& message) const {
    return {subjects_.at(message.message_id - 1),
            message.body,
            message.message_id,
            message.offset,
            message.reconsume_times,
            message.state == Stored::State::half ? message.checks : 0};
}

void SimulatedBroker::record_events(sim::NodeId client) {
    using Kind = Event::Kind;
    for (const auto& [kind, message] : core_.take_events()) {
        const sim::Subject about = subjects_.at(message.message_id - 1);
        const std::string queue = message.queue.name();
        const sim::Duration delay = message.due - wall_now();
        switch (kind) {
        case Kind::queued: log<Action::queued>(client, about, queue); break;
        case Kind::delayed: log<Action::delayed>(client, about, queue, sim::length(delay)); break;
        case Kind::due: log<Action::due>(client, about, queue); break;
        case Kind::sent_back:
            log<Action::sent_back>(client, about, queue, sim::length(delay),
                                   message.reconsume_times);
            break;
        case Kind::dead_lettered:
            log<Action::dead_lettered>(client, about, message.queue.topic);
            break;
        case Kind::consumed: log<Action::consumed>(client, about, queue); break;
        case Kind::lost: log<Action::lost>(client, about, queue); break;
        case Kind::half_stored: log<Action::half_stored>(client, about); break;
        case Kind::committed: log<Action::committed>(client, about, queue); break;
        case Kind::end_lost: log<Action::end_lost>(client, about); break;
        case Kind::rolled_back: log<Action::rolled_back>(client, about); break;
        case Kind::parked: log<Action::parked>(client, about, {}, {}, message.checks); break;
        case Kind::checked: {
            auto& [producers, waiting] = checks_[message.producer_group];
            if (!producers.empty()) waiting.push_back(received(message));
            log<Action::checked>(client, about, message.producer_group,
                                 producers.empty() ? ", but no producer is connected" : "",
                                 message.checks);
            break;
        }
        }
    }
}

void SimulatedBroker::tables(std::vector<Table>& all) const {
    constexpr std::array states = {"waiting", "delayed", "half", "ended", "parked"};
    const std::set<Offset> outstanding = core_.outstanding();
    Table table{
        "commit log",
        {{"offset"}, {"message", Column::Shows::message}, {"queue"}, {"state"}, {"retries"}},
        {},
        "rocketmq"};
    for (const auto& [offset, message] : core_.log()) {
        const bool is_dead = message.queue.topic.starts_with("%DLQ%");
        if (!is_dead && message.state != Stored::State::parked && !outstanding.contains(offset))
            continue;
        table.rows.push_back(
            {std::to_string(offset), world().text(subjects_.at(message.message_id - 1)),
             message.queue.name(),
             is_dead              ? "dead letter"
             : core_.is_stalled() ? "not flushed"
                                  : states.at(static_cast<std::size_t>(message.state)),
             std::to_string(message.reconsume_times - (is_dead ? 1 : 0))});
    }
    all.push_back(std::move(table));
}

std::optional<Backlog> SimulatedBroker::backlog() const {
    return Backlog{.unread = core_.outstanding().size(),
                   .next_deadline = instant_of(core_.next_message_deadline())};
}

}  // namespace redeliver::model::rocketmq
