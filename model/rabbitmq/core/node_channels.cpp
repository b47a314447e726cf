// The part of `Node` that handles consumers, deliveries and acknowledgements.

#include <algorithm>

#include "model/rabbitmq/core/node.h"

namespace redeliver::model::rabbitmq {

const Node::Unacknowledged* Node::Channel::oldest() const {
    for (const auto& [tag, delivery] : unacknowledged)
        if (delivery.timeout) return &delivery;
    return nullptr;
}

void Node::set_prefetch(ChannelId channel, std::uint32_t count, bool is_global) {
    Channel& state = channels_[channel];
    // Setting a per-consumer prefetch clears the channel's global prefetch.
    state.global_prefetch = is_global ? count : 0;
    if (!is_global) state.prefetch = count;
}

void Node::close_channel(ChannelId channel) {
    for (auto next = consumers_.begin(); next != consumers_.end();)
        if (const auto& [id, consumer] = *next++; consumer.channel == channel) cancel(id);
    channels_[channel].is_closing = true;
    settle(channel, 0, true, Settlement::requeue);
    channels_.erase(channel);
}

ConsumerId Node::consume(Consumer consumer) {
    if (!queues_.contains(consumer.queue)) queue_for(consumer.queue, 0);
    Queue& queue = queues_.at(consumer.queue);
    const Channel& channel = channels_[consumer.channel];
    const std::string where = "queue '" + queue.name + "' in vhost '/'";
    if (queue.settings.type == QueueType::quorum) {
        if (channel.global_prefetch > 0)
            throw Refusal(Code::not_implemented, where + " does not support global qos");
        consumer.is_exclusive = false;
    }
    if (!queue.consumers.empty() &&
        (consumer.is_exclusive || consumers_.at(queue.consumers.front()).is_exclusive))
        throw Refusal(Code::access_refused, where + " in exclusive use");
    consumer.prefetch = channel.prefetch;
    consumers_.emplace(++last_consumer_, std::move(consumer));
    queue.consumers.push_back(last_consumer_);
    return last_consumer_;
}

void Node::cancel(ConsumerId consumer) {
    const auto found = consumers_.find(consumer);
    if (found == consumers_.end()) return;
    Queue& queue = queues_.at(found->second.queue);
    consumers_.erase(found);
    std::erase(queue.consumers, consumer);
    if (queue.consumers.empty() && queue.settings.is_auto_delete) delete_queue(queue.name);
}

void Node::set_paused(ConsumerId consumer, bool is_paused) {
    if (const auto found = consumers_.find(consumer); found != consumers_.end())
        found->second.is_paused = is_paused;
}

std::size_t Node::prefetch_credit(ConsumerId id) const {
    const auto found = consumers_.find(id);
    if (found == consumers_.end() || found->second.is_paused) return 0;
    const Consumer& consumer = found->second;
    const Queue& queue = queues_.at(consumer.queue);
    if (queue.settings.has_single_active_consumer && id != std::ranges::min(queue.consumers))
        return 0;
    if (consumer.is_auto_ack) return unlimited;
    const auto left = [](std::uint32_t limit, std::uint32_t used) -> std::size_t {
        return limit == 0 ? unlimited : limit - std::min(limit, used);
    };
    const Channel& channel = channels_.at(consumer.channel);
    return std::min(left(consumer.prefetch, consumer.unacknowledged),
                    left(channel.global_prefetch, channel.pushed));
}

bool Node::is_outranked(ConsumerId id) const {
    const Consumer& consumer = consumers_.at(id);
    return std::ranges::any_of(queues_.at(consumer.queue).consumers, [&](ConsumerId other) {
        return consumers_.at(other).priority > consumer.priority && prefetch_credit(other) > 0;
    });
}

std::optional<ConsumerId> Node::next_consumer(const std::string& queue) const {
    const auto found = queues_.find(queue);
    if (found == queues_.end() || found->second.messages.ready().empty()) return {};
    for (const ConsumerId id : found->second.consumers)
        if (prefetch_credit(id) > 0 && !is_outranked(id)) return id;
    return {};
}

std::vector<MessageId> Node::deliverable(ConsumerId consumer, std::size_t most) const {
    std::vector<MessageId> ids;
    const std::size_t room = std::min(most, prefetch_credit(consumer));
    if (room == 0 || is_outranked(consumer)) return ids;
    for (const Queue::Entry* const entry : queues_.at(consumers_.at(consumer).queue).head(room))
        if (!entry->payload.expires || *entry->payload.expires > now_)
            ids.push_back(entry->payload.id);
    return ids;
}

std::optional<Delivery> Node::deliver(ConsumerId consumer) {
    if (deliverable(consumer, 1).empty()) return {};
    const Consumer& state = consumers_.at(consumer);
    Queue& queue = queues_.at(state.queue);
    std::erase(queue.consumers, consumer);
    queue.consumers.push_back(consumer);
    return hand_out(queue, state.channel, consumer, state.is_auto_ack);
}

std::optional<Delivery> Node::get(ChannelId channel, const std::string& queue, bool is_auto_ack) {
    if (!queues_.contains(queue)) queue_for(queue, 0);
    if (queues_.at(queue).messages.ready().empty()) return {};
    return hand_out(queues_.at(queue), channel, 0, is_auto_ack);
}

Delivery Node::hand_out(Queue& queue, ChannelId channel, ConsumerId consumer, bool is_auto_ack) {
    Channel& state = channels_[channel];
    Queue::Entry& entry = queue.messages.lease(queue.head(1).front()->number, {channel});
    queue.ready_bytes -= entry.payload.message.body.size();
    queue.urgent.erase({-entry.payload.priority, entry.number});
    if (std::exchange(entry.payload.is_returned, false))
        queue.returns.pop_front();
    else
        ++queue.turns;
    record(Event::Kind::delivered, queue, entry);
    Delivery delivery{++state.last_tag, entry.payload.id, entry.payload.message,
                      entry.deliveries - 1};
    if (is_auto_ack) {
        remove(queue, entry.number, Event::Kind::acknowledged);
    } else {
        sim::Duration timeout = queue.rules.consumer_timeout.value_or(std::chrono::minutes{30});
        if (consumer != 0) {
            ++state.pushed;
            ++consumers_.at(consumer).unacknowledged;
            timeout = consumers_.at(consumer).timeout.value_or(timeout);
        }
        state.unacknowledged[delivery.tag] = {queue.name, entry.number, delivery.id,
                                              consumer,   now_,         timeout};
    }
    trim_heads();
    return delivery;
}

std::vector<std::pair<DeliveryTag, Node::Unacknowledged>> Node::covered(ChannelId channel,
                                                                        DeliveryTag tag,
                                                                        bool multiple) const {
    const auto state = channels_.find(channel);
    if (state == channels_.end()) return {};
    const auto& all = state->second.unacknowledged;
    if (multiple && tag == 0) return {all.begin(), all.end()};
    const auto found = all.find(tag);
    if (found == all.end()) return {};
    return {multiple ? all.begin() : found, std::next(found)};
}

void Node::free_room(Channel& channel, Unacknowledged& delivery) {
    if (delivery.consumer != 0) --channel.pushed;
    if (consumers_.contains(delivery.consumer)) --consumers_.at(delivery.consumer).unacknowledged;
    delivery.consumer = 0;
    delivery.timeout.reset();
}

void Node::settle(ChannelId channel, DeliveryTag tag, bool multiple, Settlement how) {
    auto deliveries = covered(channel, tag, multiple);
    if (deliveries.empty() && !(multiple && tag == 0))
        throw Refusal(Code::precondition_failed, "unknown delivery tag " + std::to_string(tag));
    for (auto& [each, delivery] : deliveries) {
        const bool is_forgotten = !delivery.timeout;
        Channel& state = channels_.at(channel);
        free_room(state, delivery);
        state.unacknowledged.erase(each);
        if (is_forgotten) continue;
        Queue& queue = queues_.at(delivery.queue);
        switch (how) {
        case Settlement::ack: remove(queue, delivery.number, Event::Kind::acknowledged); break;
        case Settlement::requeue: requeue(queue, delivery.number); break;
        case Settlement::discard: dead_letter(queue, delivery.number, DeathReason::rejected); break;
        }
    }
    trim_heads();
}

/// Makes the message ready again, or dead-letters it if it is over the queue's delivery limit. In
/// RabbitMQ 4.2, every requeue counts towards the delivery limit, whether it comes from a nack, a
/// reject or a closed channel.
void Node::requeue(Queue& queue, queue::MessageNumber number) {
    Queue::Entry& entry = *queue.messages.find(number);
    if (queue.rules.delivery_limit && entry.deliveries > *queue.rules.delivery_limit)
        return dead_letter(queue, number, DeathReason::delivery_limit);
    record(Event::Kind::requeued, queue, entry);
    queue.ready_bytes += entry.payload.message.body.size();
    const bool is_quorum = queue.settings.type == QueueType::quorum;
    const bool is_closing = channels_.at(entry.lease->holder).is_closing;
    if (is_quorum && !queue.rules.delivery_limit && !is_closing) {
        // Without a delivery limit, a quorum queue requeues at the tail. RabbitMQ does this so that
        // it can truncate the queue's log.
        Queue::Entry old = queue.messages.remove(number);
        old.payload.priority = 0;
        queue.messages.add(std::move(old.payload), now_).deliveries = old.deliveries;
        return;
    }
    queue.messages.release(number, now_);
    entry.payload.is_returned = is_quorum;
    if (is_quorum)
        queue.returns.push_back(number);
    else if (entry.payload.priority > 0)
        queue.urgent.emplace(-entry.payload.priority, number);
}

}  // namespace redeliver::model::rabbitmq
