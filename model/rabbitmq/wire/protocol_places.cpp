// The part of `RabbitmqProtocol` that publishes test messages and lists the queues' contents.

#include <algorithm>

#include "model/rabbitmq/wire/properties.h"
#include "model/rabbitmq/wire/rabbitmq_protocol.h"
#include "sim/ascii.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

bool is_for_retries_or_failures(std::string queue) {
    queue = sim::lower_case(queue);
    for (const char* const word : {"retry", "dlq", "dlt", "dead"})
        if (queue.contains(word)) return true;
    return false;
}

Item item_of(MessageId id, const Message& message) {
    return {.text = text_of(message.body, message.properties),
            .id = item_id(id),
            .short_id = item_id(id),
            .state = Item::State::unread};
}

std::string message_id_in(const std::string& properties) {
    return Properties::read(properties).values[Properties::message_id].value_or("");
}

}  // namespace

bool RabbitmqProtocol::suits_as_source(const std::string& queue) const {
    return options_.queues.empty() ? !is_for_retries_or_failures(queue)
                                   : queue == options_.queues.front();
}

std::optional<std::string> RabbitmqProtocol::source() const {
    for (const std::string& queue : server_.work_queues().read())
        if (suits_as_source(queue)) return queue;
    return {};
}

/// Whether `redeliver test` publishes its messages to this queue. Until that queue is known, any
/// suitable queue counts, because the first one that a worker reads is chosen.
bool RabbitmqProtocol::is_source(const std::string& queue) const {
    const auto known = source();
    return known ? *known == queue : suits_as_source(queue);
}

std::string RabbitmqProtocol::description() const {
    const auto queue = source();
    if (!queue) return "RabbitMQ";
    return "RabbitMQ: workers read " + quote(*queue) +
           (library_.empty() ? "" : " (" + library_ + ")");
}

std::string RabbitmqProtocol::why_cannot_publish() const {
    if (server_.work_queues().read().empty())
        return "no worker consumes from a queue that a producer could reach";
    return "the workers consume from " + quote(server_.work_queues().read().front()) +
           ": name the queue for the messages with " +
           (options_.queues.empty() ? "--queue" : "the first --queue");
}

std::vector<std::string> RabbitmqProtocol::worker_notes() const {
    std::vector<std::string> notes;
    if (const auto& route = server_.work_queues().route(); route && !route->exchange.empty())
        notes.push_back("the workers read only temporary queues, so messages go to the exchange " +
                        quote(route->exchange) + ": if each worker gets a copy, pass --workers 1");
    return notes;
}

Item RabbitmqProtocol::publish(const MessageFields& fields, const std::string& input) {
    Node& node = server_.node();
    const std::optional<std::string> queue = input.empty() ? source() : input;
    if (!queue) throw ProtocolViolation("reads no queue for the messages");
    const auto& route = server_.work_queues().route();
    Message message = message_of_fields(fields, route ? route->routing_key : *queue);
    if (route) message.exchange = route->exchange;
    // A broker restart deletes a transient queue. Create it again, as a real producer would.
    if (!route && !node.queues().contains(*queue)) server_.guess_queue(*queue);
    if (node.exchanges().contains(message.exchange)) node.publish(message);
    const std::vector<Event> events = server_.flush();
    finish_change();
    for (const Event& event : events)
        if (event.kind == Event::Kind::enqueued &&
            server_.work_queues().name_of(event.queue) == *queue)
            return item_of(event.id, message);
    // The temporary queue was deleted with its worker, so the message is lost. No real item has id
    // 0.
    if (route) return item_of(0, message);
    throw ProtocolViolation("has a queue that is too short for the messages: raise x-max-length");
}

const std::vector<Place>& RabbitmqProtocol::places() {
    places_.clear();
    for (const auto& [own_name, queue] : server_.node().queues()) {
        const std::string name = server_.work_queues().name_of(own_name);
        if (!server_.work_queues().carries_work(queue) || queue.messages.entries().empty())
            continue;
        // Skip a queue that has been replaced. A service that gets a new queue at each start never
        // reads the old one again, so the messages in it are lost unless their work was already
        // done.
        const auto expires = queue.settings.expires;
        const auto replaces_it = [&](const auto& other) {
            // A client may also generate a random queue name itself and set `x-expires`. Its next
            // queue then has the same expiry and a name of the same length.
            const bool is_successor = expires && other.second.settings.expires == expires &&
                                      other.first.size() == name.size();
            return !other.second.consumers.empty() &&
                   (is_successor || server_.work_queues().name_of(other.first) == name);
        };
        if ((own_name.starts_with("amq.") || expires) && queue.consumers.empty() &&
            std::ranges::any_of(server_.node().queues(), replaces_it))
            continue;
        const bool is_read = std::ranges::count(server_.work_queues().read(), name) > 0;
        Place& place = places_.emplace_back(Place{Place::Kind::queue, name});
        for (const auto& [number, entry] : queue.messages.entries()) {
            Item& item = place.items.emplace_back(item_of(entry.payload.id, entry.payload.message));
            item.deliveries = entry.deliveries;
            if (!is_read) item.state = Item::State::untracked;
            if (!entry.lease) continue;
            item.state = Item::State::delivered;
            item.consumer = std::to_string(server_.connection_of(entry.lease->holder).port);
        }
    }
    return places_;
}

void RabbitmqProtocol::keep_if_unrouted(const Connection& connection, const Command& publish) {
    const std::string& exchange = publish.texts[0];
    const std::string& key = publish.texts[1];
    const auto channel = connection.channels.find(publish.channel);
    const bool is_refused = channel == connection.channels.end() || channel->second.is_closing;
    const Exchanges& exchanges = server_.node().exchanges();
    if (is_refused || !exchanges.contains(exchange) || !exchanges.route(exchange, key).empty() ||
        server_.work_queues().had_listener(exchange, exchanges.at(exchange).type, key))
        return;
    unrouted_.push_back({.place = exchange,
                         .id = std::to_string(version_),
                         .key = key,
                         .body = publish.body,
                         .message_id = message_id_in(publish.properties),
                         .dropped_at = server_.node().now() - server_.clock_ahead});
}

std::vector<OutgoingMessage> RabbitmqProtocol::outgoing() {
    const WorkQueues& work = server_.work_queues();
    std::vector<OutgoingMessage> messages = unrouted_;
    for (const auto& [own_name, queue] : server_.node().queues()) {
        const std::string name = work.name_of(own_name);
        if (!work.carries_work(queue) || std::ranges::count(work.read(), name) > 0) continue;
        for (const auto& [number, entry] : queue.messages.entries()) {
            const Message& message = entry.payload.message;
            const bool expires = message.expiration || queue.rules.message_ttl;
            messages.push_back({.place = name,
                                .id = item_id(entry.payload.id),
                                .key = message.routing_key,
                                .body = message.body,
                                .message_id = message_id_in(message.properties),
                                .is_in_transit = expires && queue.rules.dead_letter_exchange});
        }
    }
    return messages;
}

void RabbitmqProtocol::clear(const std::vector<Place>& places) {
    for (const Place& place : places)
        for (const auto& [name, queue] : server_.node().queues())
            if (place.kind == Place::Kind::queue &&
                server_.work_queues().name_of(name) == place.name)
                server_.node().forget_messages(name);
    finish_change();
}

bool RabbitmqProtocol::restore_start_state() {
    clear(std::vector(places()));
    return true;
}

void RabbitmqProtocol::reset() {
    next_trial();
    server_.reset();
    finish_change();
}

}  // namespace redeliver::model::rabbitmq::wire
