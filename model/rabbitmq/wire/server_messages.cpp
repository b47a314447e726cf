// The part of `Server` that handles publishing, consuming and acknowledging.

#include <algorithm>

#include "model/rabbitmq/wire/arguments.h"
#include "model/rabbitmq/wire/properties.h"
#include "model/rabbitmq/wire/server.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

/// Writes the arguments that basic.deliver and basic.get-ok have in common.
Writer& describe(Writer& out, const Delivery& delivery) {
    return out.number(delivery.tag, 8)
        .number(delivery.earlier_deliveries > 0 ? 1 : 0, 1)
        .short_text(delivery.message.exchange)
        .short_text(delivery.message.routing_key);
}

void send_confirm(Connection& connection, std::uint16_t number, Method method) {
    Channel& channel = connection.channels.at(number);
    if (channel.confirms)
        connection.send(number, method, Writer().number(++channel.published, 8).number(0, 1));
}

/// Under `redeliver serve`, deliveries to a connection pause when this many bytes wait to be sent
/// to it. Further messages stay in their queue, where they count towards its limits.
constexpr std::size_t max_undelivered_output = std::size_t{1} << 20U;

}  // namespace

void Server::consume(Connection& connection, Channel& channel, const Command& command) {
    std::string tag = command.texts[1];
    if (tag.empty()) tag = "amq.ctag-" + std::to_string(++last_name_);
    if (channel.consumers.contains(tag))
        throw Refusal(Code::not_allowed, "attempt to reuse consumer tag '" + tag + "'");
    const Queue& queue = command.texts[0] == reply_to_name
                             ? open_reply_queue(connection, channel, command.bit(1))
                             : named_queue(connection, channel, command);
    const ConsumerId consumer =
        node_.consume({.channel = connection.channel_id(command.channel),
                       .queue = queue.name,
                       .tag = tag,
                       .is_auto_ack = command.bit(1),
                       .is_exclusive = command.bit(2),
                       .timeout = rules_from(command.table, "x-").consumer_timeout,
                       .priority = consumer_priority_from(command.table)});
    channel.consumers[tag] = consumer;
    if (options_.is_test) work_queues_.note_read(queue);
    connection.confirm(command, Writer().short_text(tag));
}

void Server::get(Connection& connection, Channel& channel, const Command& command) {
    const Queue& queue = named_queue(connection, channel, command);
    if (options_.is_test) work_queues_.note_read(queue);
    const ChannelId id = connection.channel_id(command.channel);
    const auto delivery = node_.get(id, queue.name, command.bit(0));
    if (!delivery)
        return connection.send(command.channel, Method::basic_get_empty, Writer().short_text(""));
    Writer out;
    connection.send(command.channel, Method::basic_get_ok,
                    describe(out, *delivery).number(queue.messages.ready().size(), 4));
    send_content(id, queue, *delivery);
}

bool Server::deliver(ConsumerId consumer) {
    const auto delivery = node_.deliver(consumer);
    if (!delivery) return false;
    const Consumer& to = node_.consumers().at(consumer);
    Connection& connection = connection_of(to.channel);
    Writer out;
    connection.send(static_cast<std::uint16_t>(to.channel), Method::basic_deliver,
                    describe(out.short_text(to.tag), *delivery));
    send_content(to.channel, node_.queues().at(to.queue), *delivery);
    if (!options_.is_test && connection.output.size() >= max_undelivered_output)
        set_congested(connection, true);
    return true;
}

void Server::send_content(ChannelId channel, const Queue& queue, const Delivery& delivery) {
    Connection& connection = connection_of(channel);
    const auto number = static_cast<std::uint16_t>(channel);
    connection.output +=
        content_frames(number, delivered_properties(delivery, queue.settings.type, clock_ahead),
                       delivery.message.body, connection.frame_max);
    if (!options_.is_test || !work_queues_.carries_work(queue)) return;
    constexpr std::size_t most_remembered = 10'000;
    auto& delivered = connection.channels.at(number).delivered;
    delivered[delivery.tag] = {work_queues_.name_of(queue.name), delivery.id};
    if (delivered.size() > most_remembered) delivered.erase(delivered.begin());
}

void Server::settle(Connection& connection, const Command& command) {
    const ChannelId id = connection.channel_id(command.channel);
    const auto how = [](bool requeue) {
        return requeue ? Settlement::requeue : Settlement::discard;
    };
    switch (command.method) {
    case Method::basic_ack:
        return node_.settle(id, command.numbers[0], command.bit(0), Settlement::ack);
    case Method::basic_nack:
        return node_.settle(id, command.numbers[0], command.bit(0), how(command.bit(1)));
    case Method::basic_reject:
        return node_.settle(id, command.numbers[0], false, how(command.bit(0)));
    default:
        if (!command.bit(0)) throw Refusal(Code::not_implemented, "requeue=false");
        node_.settle(id, 0, true, Settlement::requeue);
        if (command.method == Method::basic_recover) connection.confirm(command);
    }
}

std::size_t Server::memory_needed(const Command& publish) const {
    const std::size_t copies = node_.exchanges().route(publish.texts[0], publish.texts[1]).size();
    return copies * (memory_of({}) + publish.body.size() + publish.properties.size());
}

bool Server::has_room_for(std::size_t bytes) const {
    for (const auto& [name, queue] : node_.queues()) bytes += queue.memory;
    return bytes <= options_.max_memory;
}

bool Server::blocks(Connection& connection, const Command& command) {
    if (options_.is_test || command.method != Method::basic_publish) return false;
    const std::size_t bytes = memory_needed(command);
    // A message that is larger than the whole memory limit does not wait. `publish` refuses it.
    const bool waits = connection.state == Connection::State::open &&
                       bytes <= options_.max_memory && !has_room_for(bytes);
    // The server does not read from a blocked client, so it must not time out its heartbeats.
    if (waits || connection.is_blocked) connection.last_input = node_.now();
    if (connection.is_blocked == waits) return waits;
    if (waits)
        report("is blocked, because the queues are at their limit of " +
                   std::to_string(options_.max_memory) +
                   " bytes: consume messages, or raise --max-memory",
               false);
    set_blocked(connection, waits);
    return waits;
}

void Server::set_blocked(Connection& connection, bool is_blocked) const {
    connection.is_blocked = is_blocked;
    connection.last_input = heartbeat_time();
    if (connection.understands_blocked)
        connection.send(0, is_blocked ? Method::connection_blocked : Method::connection_unblocked,
                        is_blocked ? Writer().short_text("low on memory") : Writer());
}

void Server::set_congested(Connection& connection, bool is_congested) {
    connection.is_congested = is_congested;
    for (const auto& [number, channel] : connection.channels)
        for (const auto& [tag, consumer] : channel.consumers)
            node_.set_paused(consumer, is_congested);
}

Message Server::message_of(const Connection& connection, const Command& publish) const {
    Properties properties = Properties::read(publish.properties);
    if (const auto& user = properties.values[Properties::user_id]; user && user != connection.user)
        throw Refusal(Code::precondition_failed, "user_id property set to " + quote(*user) +
                                                     " but authenticated user was " +
                                                     quote(connection.user));
    if (auto& reply_to = properties.values[Properties::reply_to]; reply_to == reply_to_name) {
        reply_to = connection.channels.at(publish.channel).reply_queue;
        if (!node_.queues().contains(*reply_to))
            throw Refusal(Code::precondition_failed, "fast reply consumer does not exist");
    }
    return published_message(publish.texts[0], publish.texts[1], properties, publish.body);
}

void Server::publish(Connection& connection, const Command& command) {
    const std::string& exchange = command.texts[0];
    const std::string& key = command.texts[1];
    const bool is_mandatory = command.bit(0);
    if (command.bit(1)) throw Refusal(Code::not_implemented, "immediate=true");
    if (command.body_size > max_message_bytes)
        throw Refusal(Code::precondition_failed, "message size " +
                                                     std::to_string(command.body_size) +
                                                     " is larger than configured max size " +
                                                     std::to_string(max_message_bytes));
    const Message message = message_of(connection, command);
    if (exchange.empty())
        assume_queue(key);
    else
        assume_exchange(exchange);
    if (!has_room_for(node_.route(message).size() * memory_of(message)))
        throw Refusal(Code::resource_error, "the queues would exceed redeliver's limit of " +
                                                std::to_string(options_.max_memory) + " bytes");

    const Routed routed = node_.publish(message);
    if (routed.queues == 0 && is_mandatory) {
        connection.send(command.channel, Method::basic_return,
                        Writer()
                            .number(static_cast<std::uint16_t>(Code::no_route), 2)
                            .short_text(name_of(Code::no_route))
                            .short_text(exchange)
                            .short_text(key));
        connection.output +=
            content_frames(command.channel, command.properties, command.body, connection.frame_max);
    }
    send_confirm(connection, command.channel,
                 routed.is_refused ? Method::basic_nack : Method::basic_ack);
}

void Server::fail_publish(Connection& connection, const Command& command) {
    send_confirm(connection, command.channel, Method::basic_nack);
}

void Server::cancel(ConsumerId consumer) {
    const Consumer cancelled = node_.consumers().at(consumer);
    node_.cancel(consumer);
    send_cancel(cancelled.channel, cancelled.tag);
}

void Server::send_cancel(ChannelId channel, const std::string& tag) {
    if (!connections_.contains(channel >> 16U)) return;
    Connection& connection = connection_of(channel);
    const auto found = connection.channels.find(static_cast<std::uint16_t>(channel));
    if (found != connection.channels.end() && found->second.consumers.erase(tag) > 0 &&
        connection.understands_cancel)
        connection.send(found->first, Method::basic_cancel, Writer().short_text(tag).number(1, 1));
}

std::vector<Event> Server::flush() {
    for (const Notice& notice : node_.take_notices()) {
        if (notice.kind != Notice::Kind::timed_out) {
            send_cancel(notice.channel, notice.consumer_tag);
            continue;
        }
        if (options_.is_test)
            takebacks_.push_back({connection_of(notice.channel).port,
                                  std::chrono::floor<std::chrono::milliseconds>(notice.timeout)});
        time_out(notice.channel, notice.timeout);
    }
    // Repeat until nothing is delivered. A delivery can move an expired message to the head of its
    // queue, and its dead letter can go to a queue that this loop has already passed.
    for (bool has_delivered = true; std::exchange(has_delivered, false);)
        for (const auto& [name, queue] : node_.queues())
            if (!options_.is_test || !work_queues_.carries_work(queue))
                for (auto next = node_.next_consumer(name); next && deliver(*next);
                     next = node_.next_consumer(name))
                    has_delivered = true;

    std::vector<Event> events = node_.take_events();
    for (const Event& event : events) {
        const auto queue = node_.queues().find(event.queue);
        if (event.kind == Event::Kind::dropped && queue != node_.queues().end() &&
            queue->second.rules.dead_letter_exchange)
            note("a message of " + quote(event.queue) + " was dropped, because its dead-letter " +
                 "exchange " + quote(*queue->second.rules.dead_letter_exchange) +
                 " does not exist or routes it to no queue");
    }
    return events;
}

}  // namespace redeliver::model::rabbitmq::wire
