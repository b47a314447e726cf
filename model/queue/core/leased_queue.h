#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/time.h"

/// A queue that leases messages to consumers, shared by the brokers that acknowledge each message
/// separately. It has no clock. Each broker decides for itself what counts as a delivery attempt,
/// and when to check its delivery limit.
namespace redeliver::model::queue {

/// Numbers a queue's messages in the order in which they were added, which is the queue's order.
using MessageNumber = std::uint64_t;

struct Lease {
    /// The broker's own number for the channel, consumer or receipt that holds the message.
    std::uint64_t holder = 0;
    /// When the lease expires. Without a value, it lasts until its holder ends it.
    std::optional<sim::WallTime> ends = {};
};

template <class Payload>
class LeasedQueue {
public:
    struct Entry {
        MessageNumber number = 0;
        Payload payload;
        sim::WallTime added_at{};
        /// The message is delayed until this time.
        sim::WallTime due{};
        /// How often the message has been leased.
        std::uint32_t deliveries = 0;
        std::optional<Lease> lease = {};
    };

    const std::map<MessageNumber, Entry>& entries() const { return entries_; }
    /// The messages that can be leased, as of the last `advance`. A released message keeps its
    /// original position.
    const std::set<MessageNumber>& ready() const { return ready_; }
    std::size_t leased() const { return leased_; }

    Entry* find(MessageNumber number) {
        const auto found = entries_.find(number);
        return found == entries_.end() ? nullptr : &found->second;
    }

    Entry& add(Payload payload, sim::WallTime now, sim::Duration delay = {}) {
        const MessageNumber number = ++last_number_;
        Entry& entry = entries_.emplace(number, Entry{number, std::move(payload), now, now + delay})
                           .first->second;
        if (delay > sim::Duration{})
            timers_.emplace(entry.due, number);
        else
            ready_.insert(number);
        return entry;
    }

    /// Leases the message and counts a delivery. The new lease replaces any existing one.
    Entry& lease(MessageNumber number, Lease lease) {
        Entry& entry = detach(number);
        ++entry.deliveries;
        attach(entry, lease);
        return entry;
    }

    /// Changes when the message's lease expires. The message must be leased.
    void extend(MessageNumber number, sim::WallTime ends) {
        const std::uint64_t holder = entries_.at(number).lease.value().holder;
        attach(detach(number), {holder, ends});
    }

    /// Ends the lease. The message is ready at once, or after the delay.
    void release(MessageNumber number, sim::WallTime now, sim::Duration delay = {}) {
        Entry& entry = detach(number);
        entry.due = now + delay;
        if (delay > sim::Duration{})
            timers_.emplace(entry.due, number);
        else
            ready_.insert(number);
    }

    /// Removes the message, after an acknowledgement or to move it to a dead-letter queue.
    Entry remove(MessageNumber number) {
        detach(number);
        return std::move(entries_.extract(number).mapped());
    }

    /// Makes messages ready whose delay or lease has ended. Returns those whose lease has ended.
    std::vector<MessageNumber> advance(sim::WallTime now) {
        std::vector<MessageNumber> expired;
        while (!timers_.empty() && timers_.begin()->first <= now) {
            const MessageNumber number = timers_.begin()->second;
            if (entries_.at(number).lease) expired.push_back(number);
            detach(number);
            ready_.insert(number);
        }
        return expired;
    }

    /// When the next delay or lease ends.
    std::optional<sim::WallTime> next_deadline() const {
        if (timers_.empty()) return {};
        return timers_.begin()->first;
    }

private:
    /// Clears the message's state (ready, delayed or leased), so that the caller can set a new one.
    Entry& detach(MessageNumber number) {
        Entry& entry = entries_.at(number);
        ready_.erase(number);
        timers_.erase({entry.due, number});
        if (entry.lease && entry.lease->ends) timers_.erase({*entry.lease->ends, number});
        if (entry.lease) --leased_;
        entry.lease.reset();
        return entry;
    }

    void attach(Entry& entry, Lease lease) {
        entry.lease = lease;
        ++leased_;
        if (lease.ends) timers_.emplace(*lease.ends, entry.number);
    }

    std::map<MessageNumber, Entry> entries_;
    std::set<MessageNumber> ready_;
    std::set<std::pair<sim::WallTime, MessageNumber>> timers_;
    std::size_t leased_ = 0;
    MessageNumber last_number_ = 0;
};

}  // namespace redeliver::model::queue
