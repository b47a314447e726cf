// The part of `RabbitmqProtocol` that decides which commands and deliveries are steps of a trial,
// and which messages they belong to.

#include <algorithm>

#include "model/rabbitmq/wire/faults.h"
#include "model/rabbitmq/wire/properties.h"
#include "model/rabbitmq/wire/rabbitmq_protocol.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

using Role = Request::Role;
using Meaning = Request::Meaning;

void make_step(Request& request, const std::string& subject, const std::string& queue) {
    request.role = Role::ordinary;
    request.name += " " + printable(subject);
    request.shape = {request.name};
    request.target = queue;
    request.line = request.name;
}

}  // namespace

Request RabbitmqProtocol::describe(const Connection& connection, const Command& command) const {
    Request request{.role = Role::setup, .name = name_of(command.method)};
    request.shape = {request.name};
    const auto found = connection.channels.find(command.channel);
    if (found == connection.channels.end()) return request;
    const Channel& channel = found->second;
    if (!options_.is_test) {
        const bool may_be_returned = command.bit(0);
        request.is_unanswered =
            command.method == Method::basic_ack ||
            (command.method == Method::basic_publish && !channel.confirms && !may_be_returned);
        return request;
    }
    const auto queue_name = [&] {
        return command.texts[0].empty() ? channel.last_queue : command.texts[0];
    };
    switch (command.method) {
    case Method::basic_consume: {
        const auto queue = server_.node().queues().find(queue_name());
        request.joins_group = queue == server_.node().queues().end()
                                  ? queue_name() != reply_to_name
                                  : server_.work_queues().carries_work(queue->second);
        break;
    }
    case Method::basic_get:
        if (!channel.is_closing) describe_get(queue_name(), request);
        break;
    case Method::basic_publish: describe_publish(channel, command, request); break;
    case Method::basic_ack:
    case Method::basic_nack:
    case Method::basic_reject: describe_settlement(connection, command, request); break;
    default: break;
    }
    return request;
}

void RabbitmqProtocol::describe_get(const std::string& name, Request& request) const {
    const auto queue = server_.node().queues().find(name);
    const bool exists = queue != server_.node().queues().end();
    if (exists && !server_.work_queues().carries_work(queue->second)) return;
    make_step(request, name, name);
    request.meaning = Meaning::reads;
    request.reads_published = is_source(name);
    request.is_from_temporary_queue = exists && is_temporary(queue->second);
    if (exists)
        for (const Queue::Entry* const entry : queue->second.head(1))
            request.item_ids.push_back(item_id(entry->payload.id));
    if (request.item_ids.empty()) request.role = Role::empty_poll;
}

void RabbitmqProtocol::describe_publish(const Channel& channel, const Command& command,
                                        Request& request) const {
    request.is_unanswered = !channel.confirms;
    request.is_unconfirmed = !channel.confirms;
    const std::string& exchange = command.texts[0];
    const std::string& key = command.texts[1];
    const Node& node = server_.node();
    const std::set<std::string> routed = node.exchanges().route(exchange, key);
    const auto is_for_library = [&](const std::string& name) {
        return node.queues().contains(name) &&
               !server_.work_queues().carries_work(node.queues().at(name));
    };
    // A publish that reaches only a library's own queues, such as Celery's gossip, is not a step.
    if (!routed.empty() && std::ranges::all_of(routed, is_for_library)) return;
    make_step(request, exchange.empty() ? key : exchange, routed.empty() ? "" : *routed.begin());
    request.produces = true;
    request.texts = {text_of(command.body, command.properties)};
    if (!exchange.empty()) request.texts.push_back(key);
    request.line += (exchange.empty() ? " " : " " + line_of_words({key}) + " ") +
                    line_of_words({request.texts.front()});
    if (channel.confirms && !channel.is_closing) request.faults = {faults::failed.name};
    request.faults.insert(faults::blocked.name);
}

void RabbitmqProtocol::describe_settlement(const Connection& connection, const Command& command,
                                           Request& request) const {
    request.is_unanswered = true;
    const Channel& channel = connection.channels.at(command.channel);
    const DeliveryTag tag = command.numbers[0];
    const bool is_reject = command.method == Method::basic_reject;
    const bool multiple = !is_reject && command.bit(0);
    std::vector<DeliveryTag> tags;
    for (const auto& [each, delivery] :
         server_.node().covered(connection.channel_id(command.channel), tag, multiple))
        tags.push_back(each);
    if (tags.empty()) tags = {tag};

    std::string queue;
    for (const DeliveryTag each : tags) {
        const auto found = channel.delivered.find(each);
        if (found == channel.delivered.end()) continue;
        queue = found->second.first;
        request.item_ids.push_back(item_id(found->second.second));
    }
    if (request.item_ids.empty()) return;
    make_step(request, queue, queue);
    request.meaning = Meaning::settles;
    request.line += " " + line_of_words(request.item_ids) + (multiple ? " multiple" : "");
    if (command.method != Method::basic_ack)
        request.line += command.bit(is_reject ? 0 : 1) ? " requeue=true" : " requeue=false";
    if (!channel.is_closing)
        request.faults = {faults::timed_out.name, faults::cancelled.name, faults::restarts.name};
}

std::optional<Request> RabbitmqProtocol::describe_push(Client& client) const {
    client.offered = 0;
    if (!options_.is_test) return {};
    const Node& node = server_.node();
    std::optional<Request> wait;
    for (const auto& [number, channel] : client.connection->channels) {
        for (const auto& [tag, id] : channel.consumers) {
            const Consumer& consumer = node.consumers().at(id);
            if (!server_.work_queues().carries_work(node.queues().at(consumer.queue))) continue;
            Request request{.meaning = Meaning::reads, .name = "basic.deliver"};
            const std::string queue = server_.work_queues().name_of(consumer.queue);
            make_step(request, queue, queue);
            request.reads_published = is_source(queue);
            request.is_from_temporary_queue = is_temporary(node.queues().at(consumer.queue));
            for (const MessageId message : node.deliverable(id))
                request.item_ids.push_back(item_id(message));
            if (!request.item_ids.empty()) {
                request.faults = {faults::cancelled.name, faults::restarts.name};
                if (!consumer.is_auto_ack) request.faults.insert(faults::timed_out.name);
                client.offered = id;
                return request;
            }
            request.role = Role::waiting;
            if (request.reads_published || !wait) wait = std::move(request);
        }
    }
    return wait;
}

}  // namespace redeliver::model::rabbitmq::wire
