#include "model/sqs/core/service.h"

#include <algorithm>

namespace redeliver::model::sqs {

const Queue::Messages::Entry* Queue::find(MessageId id) const {
    const auto found = numbers_.find(id);
    return found == numbers_.end() ? nullptr : &messages_.entries().at(found->second);
}

void Queue::add(StoredMessage stored, sim::WallTime now, sim::Duration delay) {
    const Messages::Entry& entry = messages_.add(std::move(stored), now, delay);
    numbers_[entry.payload.id] = entry.number;
    by_age_.emplace(entry.payload.sent_at, entry.payload.id);
    if (!settings.is_fifo) return;
    auto& group = groups_[entry.payload.message.group];
    if (group.empty()) group_heads_.insert(entry.number);
    group.insert(entry.number);
}

StoredMessage Queue::remove(MessageId id) {
    const queue::MessageNumber number = numbers_.at(id);
    numbers_.erase(id);
    const bool was_in_flight = messages_.entries().at(number).lease.has_value();
    StoredMessage stored = messages_.remove(number).payload;
    by_age_.erase({stored.sent_at, id});
    if (!settings.is_fifo) return stored;
    constexpr std::size_t most_remembered = 10'000;
    if (const std::uint32_t expired = stored.receive_count - (was_in_flight ? 1 : 0); expired > 0)
        expired_receipts_[id] = expired;
    if (expired_receipts_.size() > most_remembered)
        expired_receipts_.erase(expired_receipts_.begin());
    auto& group = groups_.at(stored.message.group);
    group.erase(number);
    group_heads_.erase(number);
    if (group.empty())
        groups_.erase(stored.message.group);
    else
        group_heads_.insert(*group.begin());
    return stored;
}

const Queue::Attempt* Queue::repeated_by(const Receive& command) const {
    const auto found = attempts_.find(command.attempt_id);
    if (found == attempts_.end()) return nullptr;
    const bool is_in_flight = std::ranges::all_of(found->second.receipts, [&](Receipt each) {
        const Messages::Entry* const entry = find(each.id);
        return entry != nullptr && entry->lease &&
               entry->payload.receive_count == each.receive_count;
    });
    return is_in_flight ? &found->second : nullptr;
}

void Service::record(Event::Kind kind, const std::string& queue, const StoredMessage& stored) {
    events_.push_back({kind, queue, stored.id, stored.message.body, stored.receive_count});
}

void Service::set_queue(const std::string& name, QueueSettings settings) {
    queues_[name].settings = std::move(settings);
}

void Service::delete_queue(const std::string& name) {
    purge(name);
    queues_.erase(name);
}

void Service::advance(sim::WallTime now) {
    now_ = std::max(now_, now);
    for (auto& [name, queue] : queues_) {
        while (!queue.by_age_.empty() &&
               queue.by_age_.begin()->first + queue.settings.retention <= now_)
            record(Event::Kind::expired, name, queue.remove(queue.by_age_.begin()->second));
        for (const queue::MessageNumber number : queue.messages_.advance(now_))
            record(Event::Kind::visible_again, name, queue.messages_.find(number)->payload);
        std::erase_if(queue.attempts_, [&](const auto& each) {
            return each.second.at + deduplication_interval <= now_;
        });
        auto& ends = queue.deduplication_ends_;
        for (; !ends.empty() && ends.front().first <= now_; ends.pop_front())
            queue.recently_sent_.erase(ends.front().second);
    }
}

std::optional<sim::WallTime> Service::next_deadline() const {
    std::optional<sim::WallTime> next;
    for (const auto& [name, queue] : queues_)
        if (const auto deadline = queue.messages_.next_deadline())
            next = std::min(next.value_or(*deadline), *deadline);
    return next;
}

MessageId Service::send(const std::string& queue, Message message,
                        std::optional<sim::Duration> delay) {
    Queue& target = queues_.at(queue);
    if (target.settings.is_fifo && !message.deduplication_id.empty()) {
        const Queue::DeduplicationKey key = {
            target.settings.deduplicates_by_group ? message.group : "", message.deduplication_id};
        const auto [earlier, is_new] = target.recently_sent_.emplace(key, last_id_ + 1);
        if (!is_new) {
            record(Event::Kind::deduplicated, queue, {earlier->second, std::move(message)});
            return earlier->second;
        }
        target.deduplication_ends_.emplace_back(now_ + deduplication_interval, key);
    }
    StoredMessage stored = {.id = ++last_id_, .message = std::move(message), .sent_at = now_};
    record(Event::Kind::sent, queue, stored);
    target.add(std::move(stored), now_, delay.value_or(target.settings.delay));
    return last_id_;
}

Service::Preview Service::preview(const std::string& queue, const Receive& command) const {
    const Queue& source = queues_.at(queue);
    const std::size_t max_messages = std::min(command.max_messages, max_batch_size);
    const auto& entries = source.messages_.entries();
    const auto& visible = source.messages_.ready();
    const std::string& dead_letters = source.settings.dead_letter_queue;
    const bool redrives = dead_letters != queue && queues_.contains(dead_letters);

    Preview preview;
    if (const Queue::Attempt* const attempt = source.repeated_by(command)) {
        for (const Receipt& each : attempt->receipts) preview.received.push_back(each.id);
        return preview;
    }
    const auto is_full = [&] { return preview.received.size() >= max_messages; };
    const auto take_from = [&](const std::set<queue::MessageNumber>& numbers) {
        for (const queue::MessageNumber number : numbers) {
            if (is_full() || !visible.contains(number)) return;
            const auto& entry = entries.at(number);
            const bool is_spent = redrives && entry.deliveries >= source.settings.max_receive_count;
            (is_spent ? preview.dead_lettered : preview.received).push_back(entry.payload.id);
        }
    };
    if (!source.settings.is_fifo) take_from(visible);
    for (const queue::MessageNumber head : source.group_heads_) {
        if (is_full()) break;
        take_from(source.groups_.at(entries.at(head).payload.message.group));
    }
    return preview;
}

std::vector<StoredMessage> Service::receive(const std::string& queue, const Receive& command) {
    const Preview chosen = preview(queue, command);
    Queue& source = queues_.at(queue);
    for (const MessageId id : chosen.dead_lettered) {
        StoredMessage stored = source.remove(id);
        record(Event::Kind::dead_lettered, queue, stored);
        stored.source_queue = queue;
        // A standard queue keeps the original send time, so a dead letter's retention can end
        // early.
        if (source.settings.is_fifo) stored.sent_at = now_;
        queues_.at(source.settings.dead_letter_queue).add(std::move(stored), now_, {});
    }
    const sim::WallTime ends =
        now_ + command.visibility_timeout.value_or(source.settings.visibility_timeout);
    std::vector<StoredMessage> received;
    const bool is_repeat = source.repeated_by(command) != nullptr;
    for (const MessageId id : chosen.received) {
        const queue::MessageNumber number = source.numbers_.at(id);
        if (is_repeat) {
            source.messages_.extend(number, ends);
        } else {
            StoredMessage& stored =
                source.messages_.lease(number, {command.consumer, ends}).payload;
            ++stored.receive_count;
            stored.last_received_at = now_;
            stored.last_consumer = command.consumer;
            if (!stored.first_received_at) stored.first_received_at = now_;
        }
        record(Event::Kind::received, queue, received.emplace_back(source.find(id)->payload));
    }
    if (source.settings.is_fifo && !command.attempt_id.empty() && !is_repeat && !received.empty()) {
        Queue::Attempt& attempt = source.attempts_[command.attempt_id] = {now_, {}};
        for (const StoredMessage& each : received)
            attempt.receipts.push_back({each.id, each.receive_count});
    }
    if (ends == now_) advance(now_);
    return received;
}

bool Service::delete_message(const std::string& queue, Receipt receipt) {
    Queue& source = queues_.at(queue);
    if (source.find(receipt.id) == nullptr) return false;
    record(Event::Kind::deleted, queue, source.remove(receipt.id));
    return true;
}

bool Service::is_outdated(const std::string& queue, Receipt receipt) const {
    const auto* const entry = queues_.at(queue).find(receipt.id);
    return entry != nullptr && entry->payload.receive_count != receipt.receive_count;
}

bool Service::has_expired(const std::string& queue, Receipt receipt) const {
    const Queue& source = queues_.at(queue);
    if (!source.settings.is_fifo) return false;
    if (const auto* const entry = source.find(receipt.id))
        return !entry->lease || is_outdated(queue, receipt);
    const auto found = source.expired_receipts_.find(receipt.id);
    return found != source.expired_receipts_.end() && receipt.receive_count <= found->second;
}

VisibilityChange Service::change_visibility(const std::string& queue, Receipt receipt,
                                            sim::Duration timeout) {
    Queue& source = queues_.at(queue);
    const auto* const entry = source.find(receipt.id);
    if (has_expired(queue, receipt)) return VisibilityChange::expired;
    if (entry == nullptr || is_outdated(queue, receipt)) return VisibilityChange::no_such_message;
    if (now_ + timeout > entry->payload.last_received_at + max_visibility_timeout)
        return VisibilityChange::too_long;
    // A receive cannot be repeated once one of its messages has been changed.
    std::erase_if(source.attempts_, [&](const auto& each) {
        return std::ranges::contains(each.second.receipts, receipt.id, &Receipt::id);
    });
    // A message that is visible again gets a new lease, which must not count as a delivery.
    if (entry->lease)
        source.messages_.extend(entry->number, now_ + timeout);
    else if (timeout > sim::Duration{})
        --source.messages_.lease(entry->number, {entry->payload.last_consumer, now_ + timeout})
              .deliveries;
    if (timeout == sim::Duration{}) advance(now_);
    return VisibilityChange::changed;
}

void Service::purge(const std::string& queue) {
    Queue& source = queues_.at(queue);
    while (!source.numbers_.empty())
        record(Event::Kind::purged, queue, source.remove(source.numbers_.begin()->first));
    forget_deduplication_ids(queue);
}

void Service::forget_deduplication_ids(const std::string& queue) {
    queues_.at(queue).recently_sent_.clear();
    queues_.at(queue).deduplication_ends_.clear();
}

}  // namespace redeliver::model::sqs
