#include "model/rabbitmq/wire/work_queues.h"

#include <algorithm>
#include <chrono>

namespace redeliver::model::rabbitmq::wire {

bool is_temporary(const Queue& queue) {
    return queue.settings.owner != 0 || queue.settings.is_auto_delete;
}

void WorkQueues::note_binding(const Queue& queue, const std::string& exchange,
                              const std::string& key) {
    if (!is_temporary(queue) && !is_generated(queue.name)) return;
    binding_keys_[exchange].insert(key);
    // Turn the binding key into a routing key that matches it. Any word matches a topic wildcard.
    std::string routing_key = key;
    std::ranges::replace_if(
        routing_key, [](char c) { return c == '*' || c == '#'; }, 'x');
    bindings_.emplace(queue.name, Route{exchange, routing_key});
}

void WorkQueues::note_read(const Queue& queue) {
    has_read_lasting_queue_ |= !is_temporary(queue);
    if (carries_work(queue) && std::ranges::count(read_, name_of(queue.name)) == 0)
        read_.push_back(name_of(queue.name));
}

void WorkQueues::pass_time(sim::Duration time, const Node& node) {
    // Wait before temporary queues count as work queues. Celery, for example, reads its control
    // queues for a second or two before it reads its task queue.
    constexpr std::chrono::seconds enough{5};
    if (route_ || has_read_lasting_queue_) return;
    for (const auto& [id, consumer] : node.consumers()) {
        const auto binding = bindings_.find(consumer.queue);
        // Skip a server-named queue without a binding: no producer can reach it.
        if (binding == bindings_.end() && consumer.queue.starts_with("amq.")) continue;
        waited_ += time;
        if (waited_ < enough) return;
        route_ = binding == bindings_.end() ? Route{"", consumer.queue} : binding->second;
        return note_read(node.queues().at(consumer.queue));
    }
}

void WorkQueues::reset() {
    read_.clear();
    bindings_.clear();
}

bool WorkQueues::carries_work(const Queue& queue) const {
    if (!is_temporary(queue) || (is_generated(queue.name) && bindings_.contains(queue.name)))
        return true;
    return route_ && name_of(queue.name) ==
                         (route_->exchange.empty() ? route_->routing_key : route_->exchange);
}

bool WorkQueues::had_listener(const std::string& exchange, ExchangeType type,
                              const std::string& key) const {
    const auto keys = binding_keys_.find(exchange);
    return keys != binding_keys_.end() &&
           std::ranges::any_of(keys->second, [&](const std::string& bound) {
               return type == ExchangeType::fanout ||
                      (type == ExchangeType::topic ? matches_topic(bound, key) : bound == key);
           });
}

std::string WorkQueues::name_of(const std::string& queue) const {
    const auto binding = bindings_.find(queue);
    if (binding != bindings_.end() && is_generated(queue)) return binding->second.exchange;
    const bool is_routed =
        route_ && binding != bindings_.end() && binding->second.exchange == route_->exchange;
    return is_routed ? route_->exchange : queue;
}

}  // namespace redeliver::model::rabbitmq::wire
