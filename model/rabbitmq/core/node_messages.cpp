// How messages enter queues, expire, and are dead-lettered.

#include <algorithm>

#include "model/rabbitmq/core/node.h"

namespace redeliver::model::rabbitmq {
namespace {

void add_death(Message& message, const std::string& queue, DeathReason reason, sim::WallTime now) {
    std::vector<Death>& deaths = message.deaths;
    auto same = std::ranges::find_if(
        deaths, [&](const Death& death) { return death.queue == queue && death.reason == reason; });
    if (same == deaths.end())
        same = deaths.insert(same, {queue, reason, 0, now, message.exchange, message.routing_key,
                                    message.expiration, deaths.empty()});
    ++same->count;
    std::rotate(deaths.begin(), same, same + 1);
    // Remove the message's TTL, or it would expire again in the dead-letter queue.
    message.expiration.reset();
}

/// Detects a dead-letter cycle: `queue` has dead-lettered the message before, and no client has
/// rejected the message since.
bool is_cycle(const Message& message, const std::string& queue) {
    for (const Death& death : message.deaths) {
        if (death.reason == DeathReason::rejected) return false;
        if (death.queue == queue) return true;
    }
    return false;
}

bool refuses_when_full(const Queue& queue) {
    return queue.rules.overflow.value_or("").starts_with("reject-publish");
}

/// Whether the queue exceeds a length limit. `added` is counted as if it were already in the queue.
bool has_more_than_max_length(const Queue& queue, const Message* added = nullptr) {
    const auto exceeds = [](std::size_t amount, const std::optional<std::int64_t>& limit) {
        return limit && std::cmp_greater(amount, *limit);
    };
    return exceeds(queue.messages.ready().size() + (added ? 1 : 0), queue.rules.max_length) ||
           exceeds(queue.ready_bytes + (added ? added->body.size() : 0),
                   queue.rules.max_length_bytes);
}

}  // namespace

void Node::record(Event::Kind kind, const Queue& queue, const Queue::Entry& entry) {
    events_.push_back({kind, queue.name, entry.payload.id, entry.payload.message.body,
                       entry.deliveries, entry.lease ? entry.lease->holder : 0});
}

Queue::Entry& Node::store(Queue& queue, const Message& message) {
    queue.ready_bytes += message.body.size();
    queue.memory += memory_of(message);
    // A quorum queue has only two priorities: normal (0 to 4) and high (above 4).
    constexpr int highest_normal = 4;
    const int priority = queue.settings.type == QueueType::quorum
                             ? static_cast<int>(message.priority > highest_normal)
                             : static_cast<int>(std::min<std::int64_t>(
                                   message.priority, queue.settings.max_priority.value_or(0)));
    Queue::Entry& entry = queue.messages.add({++last_message_, message, {}, priority}, now_);
    if (priority > 0) queue.urgent.emplace(-priority, entry.number);
    return entry;
}

Queue::Entry Node::remove(Queue& queue, queue::MessageNumber number, Event::Kind why) {
    const Queue::Entry& entry = queue.messages.entries().at(number);
    record(why, queue, entry);
    if (!entry.lease) queue.ready_bytes -= entry.payload.message.body.size();
    queue.memory -= memory_of(entry.payload.message);
    std::erase(queue.returns, number);
    queue.urgent.erase({-entry.payload.priority, number});
    return queue.messages.remove(number);
}

std::set<std::string> Node::route(const Message& message) const {
    std::set<std::string> names = exchanges_.route(message.exchange, message.routing_key);
    for (const std::string& key : message.copy_keys)
        names.merge(exchanges_.route(message.exchange, key));
    return names;
}

Routed Node::publish(const Message& message) {
    if (!message.exchange.empty() && exchanges_.at(message.exchange).is_internal)
        throw Refusal(Code::access_refused, "cannot publish to internal exchange '" +
                                                message.exchange + "' in vhost '/'");
    Routed routed;
    for (const std::string& name : route(message)) {
        const auto found = queues_.find(name);
        if (found == queues_.end()) continue;
        ++routed.queues;
        Queue& queue = found->second;
        if (enqueue(queue, message)) continue;
        routed.is_refused = true;
        if (queue.rules.overflow == "reject-publish-dlx")
            dead_letter(queue, store(queue, message).number, DeathReason::maxlen);
    }
    if (routed.queues == 0)
        events_.push_back({.kind = Event::Kind::unroutable, .body = message.body});
    trim_heads();
    return routed;
}

bool Node::enqueue(Queue& queue, const Message& message) {
    // A quorum queue refuses a message only if it is already over its limit without that message.
    const Message* const added = queue.settings.type == QueueType::quorum ? nullptr : &message;
    if (refuses_when_full(queue) && has_more_than_max_length(queue, added)) return false;
    std::optional<sim::Duration> ttl = queue.rules.message_ttl;
    if (message.expiration && (!ttl || *message.expiration < *ttl)) ttl = message.expiration;
    Queue::Entry& entry = store(queue, message);
    // With a TTL of 0, a message is still delivered if a consumer can take it at once.
    const bool is_taken = ttl == sim::Duration{} && next_consumer(queue.name);
    if (ttl) entry.payload.expires = now_ + (is_taken ? std::chrono::milliseconds{1} : *ttl);
    record(Event::Kind::enqueued, queue, entry);
    return true;
}

void Node::dead_letter(Queue& queue, queue::MessageNumber number, DeathReason reason) {
    Message message = remove(queue, number, Event::Kind::dropped).payload.message;
    const std::size_t event = events_.size() - 1;
    events_[event].reason = reason;
    if (!queue.rules.dead_letter_exchange) return;
    add_death(message, queue.name, reason, now_);
    message.exchange = *queue.rules.dead_letter_exchange;
    message.routing_key = queue.rules.dead_letter_routing_key.value_or(message.routing_key);
    if (queue.rules.dead_letter_routing_key) message.copy_keys.clear();
    for (const std::string& name : route(message))
        if (queues_.contains(name) && !is_cycle(message, name) &&
            enqueue(queues_.at(name), message))
            events_[event].kind = Event::Kind::dead_lettered;
}

void Node::expire_heads(Queue& queue) {
    while (!queue.messages.ready().empty()) {
        const Queue::Entry& head = *queue.head(1).front();
        const bool has_expired = head.payload.expires && *head.payload.expires <= now_;
        if (!has_expired) break;
        dead_letter(queue, head.number, DeathReason::expired);
    }
}

void Node::drop_excess(Queue& queue) {
    while (!refuses_when_full(queue) && has_more_than_max_length(queue)) {
        const Queue::Entry& head = *queue.head(1).front();
        // Keep the first message if a consumer can take it right away. A message that was requeued
        // in a classic queue does not get this chance.
        const bool may_be_taken = queue.settings.type == QueueType::quorum || head.deliveries == 0;
        if (may_be_taken && next_consumer(queue.name)) break;
        dead_letter(queue, head.number, DeathReason::maxlen);
    }
}

void Node::trim_heads() {
    // Repeat until no new dead letter is stored: one can overflow a queue that was already trimmed.
    for (MessageId before = 0; std::exchange(before, last_message_) != last_message_;) {
        for (auto& [name, queue] : queues_) {
            if (queue.settings.type == QueueType::quorum) expire_heads(queue);
            drop_excess(queue);
            expire_heads(queue);
        }
    }
}

std::optional<sim::WallTime> Node::next_deadline() const {
    std::optional<sim::WallTime> next;
    const auto consider = [&](sim::WallTime time) { next = std::min(next.value_or(time), time); };
    for (const auto& [name, queue] : queues_)
        for (const Queue::Entry* const head : queue.head(1))
            if (head->payload.expires) consider(*head->payload.expires);
    for (const auto& [id, channel] : channels_)
        if (const Unacknowledged* const oldest = channel.oldest())
            consider(oldest->delivered_at + *oldest->timeout);
    return next;
}

void Node::advance(sim::WallTime now) {
    // Handle the deadlines one by one, because a dead letter's TTL in its next queue starts when it
    // arrives there.
    for (auto due = next_deadline(); due && *due <= now; due = next_deadline()) {
        now_ = std::max(now_, *due);
        trim_heads();
        for (auto next = channels_.begin(); next != channels_.end();) {
            const auto& [id, channel] = *next++;
            const Unacknowledged* const oldest = channel.oldest();
            if (!oldest || oldest->delivered_at + *oldest->timeout > now_) continue;
            notices_.push_back({.channel = id, .timeout = *oldest->timeout});
            close_channel(id);
        }
    }
    now_ = std::max(now_, now);
}

}  // namespace redeliver::model::rabbitmq
