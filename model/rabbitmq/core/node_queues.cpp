// Declaring and deleting queues, and what a restart keeps.

#include <algorithm>

#include "model/rabbitmq/core/node.h"

namespace redeliver::model::rabbitmq {
namespace {

template <class Limit>
std::optional<Limit> lower(const std::optional<Limit>& a, const std::optional<Limit>& b) {
    if (a && b) return std::min(*a, *b);
    return a ? a : b;
}

/// Combines a queue's arguments with its policy. If both set a limit, the lower one applies. For
/// the other rules, the argument overrides the policy.
QueueRules rules_of(const QueueSettings& settings) {
    constexpr std::int64_t default_delivery_limit = 20;
    const QueueRules& policy = settings.policy;
    QueueRules rules = settings.arguments;
    rules.message_ttl = lower(rules.message_ttl, policy.message_ttl);
    rules.max_length = lower(rules.max_length, policy.max_length);
    rules.max_length_bytes = lower(rules.max_length_bytes, policy.max_length_bytes);
    rules.consumer_timeout = lower(rules.consumer_timeout, policy.consumer_timeout);
    if (!rules.dead_letter_exchange) rules.dead_letter_exchange = policy.dead_letter_exchange;
    if (!rules.dead_letter_routing_key)
        rules.dead_letter_routing_key = policy.dead_letter_routing_key;
    if (!rules.overflow) rules.overflow = policy.overflow;
    if (settings.type == QueueType::quorum && rules.overflow == "reject-publish-dlx")
        rules.overflow.reset();

    std::int64_t limit =
        lower(rules.delivery_limit, policy.delivery_limit).value_or(default_delivery_limit);
    if (limit < 0)
        limit = std::max(rules.delivery_limit.value_or(-1), policy.delivery_limit.value_or(-1));
    rules.delivery_limit.reset();
    if (settings.type == QueueType::quorum && limit >= 0) rules.delivery_limit = limit;
    return rules;
}

/// The name of the first setting that differs, or null.
const char* difference(const QueueSettings& a, const QueueSettings& b) {
    const QueueRules& x = a.arguments;
    const QueueRules& y = b.arguments;
    if (a.is_durable != b.is_durable && a.owner == 0) return "durable";
    if (a.is_auto_delete != b.is_auto_delete) return "auto_delete";
    if (a.type != b.type) return "x-queue-type";
    if (a.has_single_active_consumer != b.has_single_active_consumer)
        return "x-single-active-consumer";
    if (a.max_priority != b.max_priority) return "x-max-priority";
    if (a.expires != b.expires) return "x-expires";
    if (x.message_ttl != y.message_ttl) return "x-message-ttl";
    if (x.dead_letter_exchange != y.dead_letter_exchange) return "x-dead-letter-exchange";
    if (x.dead_letter_routing_key != y.dead_letter_routing_key) return "x-dead-letter-routing-key";
    if (x.delivery_limit != y.delivery_limit) return "x-delivery-limit";
    if (x.max_length != y.max_length) return "x-max-length";
    if (x.max_length_bytes != y.max_length_bytes) return "x-max-length-bytes";
    if (x.overflow != y.overflow) return "x-overflow";
    return nullptr;
}

Refusal locked(const std::string& name) {
    return {Code::resource_locked,
            "cannot obtain exclusive access to locked queue '" + name + "' in vhost '/'"};
}

}  // namespace

std::vector<const Queue::Entry*> Queue::head(std::size_t most) const {
    std::vector<const Entry*> first;
    for (const queue::MessageNumber number : returns) {
        if (first.size() == most) return first;
        first.push_back(&messages.entries().at(number));
    }
    auto high = urgent.begin();
    auto normal = messages.ready().begin();
    const auto is_older_than_high = [&] { return high == urgent.end() || *normal < high->second; };
    const auto has_older_normal = [&] {
        for (; normal != messages.ready().end() && is_older_than_high(); ++normal)
            if (const Stored& stored = messages.entries().at(*normal).payload;
                stored.priority == 0 && !stored.is_returned)
                return true;
        return false;
    };
    for (std::size_t turn = turns; first.size() < std::min(most, messages.ready().size()); ++turn) {
        // A quorum queue gives every third delivery to the oldest message, whatever its priority,
        // so that normal messages do not starve.
        const bool is_open =
            high == urgent.end() || (settings.type == QueueType::quorum && turn % 3 == 2);
        first.push_back(
            &messages.entries().at(is_open && has_older_normal() ? *normal++ : (high++)->second));
    }
    return first;
}

const Queue& Node::queue_for(const std::string& name, OwnerId connection) const {
    const auto found = queues_.find(name);
    if (found == queues_.end())
        throw Refusal(Code::not_found, "no queue '" + name + "' in vhost '/'");
    const OwnerId owner = found->second.settings.owner;
    if (owner != 0 && owner != connection) throw locked(name);
    return found->second;
}

void Node::declare_queue(const std::string& name, const QueueSettings& settings) {
    const auto refuse = [&](const std::string& what) {
        throw Refusal(Code::precondition_failed, what + " for queue '" + name + "' in vhost '/'");
    };
    if (const auto found = queues_.find(name); found != queues_.end()) {
        if (found->second.settings.owner != settings.owner) throw locked(name);
        if (const char* const argument = difference(found->second.settings, settings))
            refuse(std::string("inequivalent arg '") + argument + "'");
        return;
    }
    if (settings.type == QueueType::quorum) {
        if (settings.is_auto_delete) refuse("invalid property 'auto-delete'");
        if (settings.owner != 0) refuse("invalid property 'exclusive-owner'");
        if (!settings.is_durable) refuse("invalid property 'non-durable'");
    } else if (settings.arguments.delivery_limit) {
        refuse("invalid arg 'x-delivery-limit'");
    }
    if (settings.arguments.dead_letter_routing_key && !settings.arguments.dead_letter_exchange)
        refuse("invalid arg 'x-dead-letter-routing-key' without 'x-dead-letter-exchange'");
    queues_.emplace(name, Queue{name, settings, rules_of(settings)});
}

void Node::change_queue(const std::string& name, const QueueSettings& settings) {
    Queue& queue = queues_.at(name);
    queue.settings = settings;
    queue.rules = rules_of(settings);
}

void Node::bind(const std::string& exchange, const std::string& queue, const std::string& key) {
    if (!queues_.contains(queue)) queue_for(queue, 0);
    exchanges_.bind(exchange, queue, key);
}

std::size_t Node::purge(const std::string& name) {
    Queue& queue = queues_.at(name);
    const std::size_t count = queue.messages.ready().size();
    queue.returns.clear();
    while (!queue.messages.ready().empty())
        remove(queue, *queue.messages.ready().begin(), Event::Kind::purged);
    return count;
}

void Node::forget_messages(const std::string& name) {
    if (!queues_.contains(name)) return;
    Queue& queue = queues_.at(name);
    queue.returns.clear();
    while (!queue.messages.entries().empty())
        remove(queue, queue.messages.entries().begin()->first, Event::Kind::purged);
    for (auto& [id, channel] : channels_)
        for (auto& [tag, delivery] : channel.unacknowledged)
            if (delivery.queue == name) free_room(channel, delivery);
}

std::size_t Node::delete_queue(const std::string& name) {
    const auto found = queues_.find(name);
    if (found == queues_.end()) return 0;
    const std::size_t count = found->second.messages.ready().size();
    forget_messages(name);
    for (const ConsumerId id : found->second.consumers) {
        const Consumer& consumer = consumers_.at(id);
        notices_.push_back({Notice::Kind::cancelled, consumer.channel, consumer.tag});
        consumers_.erase(id);
    }
    exchanges_.unbind_queue(name);
    queues_.erase(found);
    return count;
}

void Node::close_connection(OwnerId connection) {
    for (auto next = queues_.begin(); next != queues_.end();)
        if (const Queue& queue = (next++)->second; queue.settings.owner == connection)
            delete_queue(queue.name);
}

void Node::restart() {
    while (!channels_.empty()) close_channel(channels_.begin()->first);
    for (auto next = queues_.begin(); next != queues_.end();) {
        Queue& queue = (next++)->second;
        if (queue.settings.type == QueueType::quorum) continue;
        const bool stays = queue.settings.is_durable && queue.settings.owner == 0;
        for (const Queue::Entry* const entry : queue.head(unlimited))
            if (!stays || !entry->payload.message.is_persistent)
                remove(queue, entry->number, Event::Kind::lost_in_restart);
        if (!stays) delete_queue(queue.name);
    }
    exchanges_.drop_transient();
    trim_heads();
}

}  // namespace redeliver::model::rabbitmq
