#include "model/pulsar/core/subscription.h"

#include <algorithm>
#include <utility>

namespace redeliver::model::pulsar {

namespace {

/// A simple hash for key-shared subscriptions. Real Pulsar uses Murmur3 and hash ranges, so it may
/// assign a given key to a different consumer.
std::size_t hash_of(const std::string& key) {
    std::uint32_t hash = 0;
    for (const char each : key) hash = 31 * hash + static_cast<unsigned char>(each);
    return hash;
}

}  // namespace

std::uint32_t Subscription::redelivery_count(MessageNumber number) const {
    const auto found = redelivery_counts_.find(number);
    return found == redelivery_counts_.end() ? 0 : found->second;
}

void Subscription::add(StoredMessage message, sim::WallTime now, sim::WallTime deliver_at) {
    const bool is_delayed = is_shared(type_) && deliver_at > now;
    messages_.add(std::move(message), now, is_delayed ? deliver_at - now : sim::Duration{});
}

void Subscription::advance(sim::WallTime now) {
    messages_.advance(now);
    if (failover_ends_ && *failover_ends_ <= now) failover_ends_.reset();
}

/// A failover subscription has no delayed messages, so there is never both a failover deadline and
/// a message deadline.
std::optional<sim::WallTime> Subscription::next_deadline() const {
    return failover_ends_ ? failover_ends_ : messages_.next_deadline();
}

void Subscription::activate_first_consumer(sim::WallTime now) {
    if (type_ == SubscriptionType::failover && !failover_ends_)
        failover_ends_ = now + failover_delay;
}

bool Subscription::connect(ConsumerId consumer, sim::WallTime now) {
    if (type_ == SubscriptionType::exclusive && !consumers_.empty()) return false;
    if (consumers_.empty()) activate_first_consumer(now);
    consumers_.push_back(consumer);
    return true;
}

Subscription::Affected Subscription::disconnect(ConsumerId consumer, sim::WallTime now) {
    if (consumers_.size() > 1 && consumers_.front() == consumer) activate_first_consumer(now);
    std::erase(consumers_, consumer);
    return release_all(consumer, now);
}

Subscription::Affected Subscription::forget_counts_if_idle() {
    if (!consumers_.empty()) return {};
    Affected forgotten;
    for (const auto& [number, count] : std::exchange(redelivery_counts_, {}))
        forgotten.push_back(messages_.entries().at(number).payload.about);
    return forgotten;
}

bool Subscription::may_take(ConsumerId consumer, const StoredMessage& message) const {
    if (type_ == SubscriptionType::shared) return true;
    if (type_ != SubscriptionType::key_shared) return consumer == consumers_.front();
    if (consumer != consumers_[hash_of(message.key) % consumers_.size()]) return false;
    // If a key has moved to a new consumer, its messages wait until the old consumer holds no
    // unacknowledged message with that key.
    return std::ranges::none_of(messages_.entries(), [&](const auto& each) {
        const Messages::Entry& entry = each.second;
        return entry.lease && entry.lease->holder != consumer && entry.payload.key == message.key;
    });
}

std::vector<MessageNumber> Subscription::dispatch(ConsumerId consumer, std::size_t permits) {
    std::vector<MessageNumber> chosen;
    if (failover_ends_) return chosen;
    for (const MessageNumber number : messages_.ready()) {
        if (chosen.size() == permits) break;
        if (may_take(consumer, messages_.entries().at(number).payload)) chosen.push_back(number);
    }
    for (const MessageNumber number : chosen) messages_.lease(number, {consumer});
    return chosen;
}

Subscription::Affected Subscription::acknowledge(MessageNumber first, MessageNumber last) {
    Affected removed;
    const auto& entries = messages_.entries();
    for (auto next = entries.lower_bound(first); next != entries.end() && next->first <= last;) {
        const MessageNumber number = (next++)->first;
        redelivery_counts_.erase(number);
        removed.push_back(messages_.remove(number).payload.about);
    }
    return removed;
}

Subscription::Affected Subscription::redeliver(ConsumerId consumer, MessageNumber number,
                                               sim::WallTime now) {
    if (!is_shared(type_)) return release_all(consumer, now);
    const Messages::Entry* const entry = messages_.find(number);
    if (entry == nullptr || !entry->lease || entry->lease->holder != consumer) return {};
    ++redelivery_counts_[number];
    messages_.release(number, now);
    return {entry->payload.about};
}

Subscription::Affected Subscription::release_all(ConsumerId consumer, sim::WallTime now) {
    Affected released;
    for (const auto& [number, entry] : messages_.entries()) {
        if (!entry.lease || entry.lease->holder != consumer) continue;
        messages_.release(number, now);
        released.push_back(entry.payload.about);
    }
    return released;
}

}  // namespace redeliver::model::pulsar
