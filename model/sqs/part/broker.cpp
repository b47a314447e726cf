#include "model/sqs/part/broker.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace redeliver::model::sqs {

using queue::Caller;
using queue::Happening;
using queue::Reply;

const PartInfo& sqs_part() {
    static const PartInfo info{.name = "SQS", .steps = queue::queue_steps()};
    return info;
}

SimulatedService::SimulatedService(const queue::Host& host, const std::vector<QueueOptions>& queues)
    : Server(host.world) {
    for (const auto& [name, settings, awaited] : queues) {
        core_.set_queue(name, settings);
        awaited_[name] = awaited;
    }
    for (const auto& [name, settings, awaited] : queues)
        if (const std::string& target = settings.dead_letter_queue;
            !target.empty() && !core_.queues().contains(target))
            core_.set_queue(target, {.is_fifo = settings.is_fifo});
    add_node(host, "sqs");
}

void SimulatedService::advance() {
    core_.advance(wall_now());
    record_events(node());
}

void SimulatedService::record_events(sim::NodeId client) {
    for (const Event& event : core_.take_events()) {
        const sim::Subject message = subjects_.at(event.id);
        const auto words = [&](std::string_view verb, std::string_view why = {}) {
            return Words{verb, event.queue, why, event.receive_count};
        };
        switch (event.kind) {
        case Event::Kind::sent:
            record<Happening::published>(client, message, words("SendMessage"));
            break;
        case Event::Kind::deduplicated:
            record<Happening::deduplicated>(client, message, words("SendMessage"));
            break;
        case Event::Kind::received:
            record<Happening::delivered>(client, message, words("ReceiveMessage"));
            break;
        case Event::Kind::visible_again:
            record<Happening::requeued>(node(), message,
                                        words("visible", "its visibility timeout has ended"));
            break;
        case Event::Kind::deleted:
            record<Happening::settled>(client, message,
                                       words("DeleteMessage", "a consumer deletes it"));
            break;
        case Event::Kind::dead_lettered:
            record<Happening::dead_lettered>(
                node(), message,
                {"redrive", core_.queues().at(event.queue).settings.dead_letter_queue,
                 "it has reached maxReceiveCount"});
            record<Happening::moved>(node(), message, words("redrive"));
            break;
        case Event::Kind::expired:
        case Event::Kind::purged:
            record<Happening::dropped>(node(), message,
                                       words("retention", "its retention period has ended"));
            break;
        }
    }
}

bool SimulatedService::is_awaited(const std::string& queue) const {
    if (const auto said = awaited_.find(queue); said != awaited_.end() && said->second)
        return *said->second;
    return std::ranges::none_of(core_.queues(), [&](const auto& each) {
        return each.second.settings.dead_letter_queue == queue;
    });
}

void SimulatedService::tables(std::vector<Table>& all) const {
    for (const auto& [name, queue] : core_.queues()) {
        Table table{"queue " + name,
                    {{"id"}, {"message", Column::Shows::message}, {"state"}, {"receives"}},
                    {},
                    "sqs"};
        for (const auto& [number, entry] : queue.messages().entries())
            table.rows.push_back({std::to_string(entry.payload.id),
                                  world().text(subjects_.at(entry.payload.id)),
                                  entry.lease                                 ? "in flight"
                                  : queue.messages().ready().contains(number) ? "visible"
                                                                              : "delayed",
                                  std::to_string(entry.payload.receive_count)});
        all.push_back(std::move(table));
    }
}

std::optional<Backlog> SimulatedService::backlog() const {
    Backlog backlog{.next_deadline = instant_of(next_deadline())};
    for (const auto& [name, queue] : core_.queues()) {
        if (!is_awaited(name)) continue;
        backlog.unacknowledged += queue.messages().leased();
        backlog.unread += queue.messages().entries().size() - queue.messages().leased();
    }
    return backlog;
}

Client::Client(SimulatedService& service, std::string queue)
    : service_(service), queue_(std::move(queue)), connection_(service.connect()) {
    if (!service.core_.queues().contains(queue_))
        throw std::logic_error("SQS has no queue '" + queue_ + "'; add it to its options");
}

Reply Client::call(sim::OperationKind operation, sim::Subject about, queue::Request request) {
    auto outcome = service_
                       .send({.connection = connection_, .operation = operation, .subject = about},
                             std::move(request))
                       .await(queue::calling_process());
    return outcome.arrived() ? std::move(outcome.value()) : Reply{.is_ok = false};
}

bool Client::send(sim::Subject about, Message message, std::optional<sim::Duration> delay) {
    const auto execute = [&sqs = service_, queue = queue_, about, delay,
                          message = std::move(message)](const Caller& caller) {
        sqs.subjects_.emplace(sqs.core_.send(queue, message, delay), about);
        sqs.record_events(caller.node);
        return Reply{};
    };
    return call(service_.send_, about, {execute}).is_ok;
}

std::vector<Received> Client::receive(std::size_t max_messages, sim::Duration wait) {
    if (max_messages < 1 || max_messages > max_batch_size)
        throw std::logic_error("MaxNumberOfMessages must be from 1 to 10");
    const auto execute = [&sqs = service_, queue = queue_, max_messages](const Caller& caller) {
        Reply reply;
        for (const StoredMessage& each : sqs.core_.receive(queue, {.max_messages = max_messages}))
            reply.messages.push_back(
                {sqs.subjects_.at(each.id), each.message.body, each.id, each.receive_count});
        sqs.record_events(caller.node);
        return reply;
    };
    return call(service_.receive_, sim::Subject::none, {execute, wait}).messages;
}

bool Client::delete_message(const Received& message) {
    const auto execute = [&sqs = service_, queue = queue_, message](const Caller& caller) {
        const Receipt receipt{message.tag, message.deliveries};
        if (sqs.core_.has_expired(queue, receipt)) {
            sqs.record<Happening::late_acknowledgement>(
                caller.node, message.message,
                {"DeleteMessage", queue, "the call fails, because the receipt handle has expired"});
            return Reply{.is_ok = false};
        }
        if (sqs.core_.is_outdated(queue, receipt) || !sqs.core_.delete_message(queue, receipt))
            sqs.record<Happening::late_acknowledgement>(
                caller.node, message.message,
                {"DeleteMessage", queue, "the call succeeds, and deletes nothing"});
        sqs.record_events(caller.node);
        return Reply{};
    };
    return call(service_.delete_, message.message, {execute}).is_ok;
}

bool Client::change_visibility(const Received& message, sim::Duration timeout) {
    const auto execute = [&sqs = service_, queue = queue_, message, timeout](const Caller& caller) {
        const VisibilityChange change =
            sqs.core_.change_visibility(queue, {message.tag, message.deliveries}, timeout);
        sqs.record_events(caller.node);
        return Reply{.is_ok = change == VisibilityChange::changed};
    };
    return call(service_.change_, message.message, {execute}).is_ok;
}

}  // namespace redeliver::model::sqs
