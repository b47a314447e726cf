#include "model/rocketmq/core/broker.h"

#include <algorithm>
#include <stdexcept>

namespace redeliver::model::rocketmq {

namespace {

using namespace std::chrono_literals;
using Kind = Event::Kind;
using State = Stored::State;

constexpr std::uint32_t first_retry_level = 3;

QueueId retry_queue(const std::string& group) { return {"%RETRY%" + group}; }

void require(bool is_true, const std::string& rule) {
    if (!is_true) throw std::logic_error("invalid RocketMQ options: " + rule);
}

void keep_earlier(std::optional<sim::WallTime>& first, std::optional<sim::WallTime> other) {
    if (other && (!first || other < first)) first = other;
}

}  // namespace

std::vector<sim::Duration> default_delay_levels() {
    return {1s,   5s,   10s,  30s,  1min,  2min,  3min,  4min, 5min,
            6min, 7min, 8min, 9min, 10min, 20min, 30min, 1h,   2h};
}

std::uint32_t delay_level_for(sim::Duration delay, const std::vector<sim::Duration>& levels) {
    std::uint32_t level = 1;
    while (level < levels.size() && levels[level - 1] <= delay) ++level;
    return level;
}

Broker::Broker(Options options) : options_(std::move(options)) {
    require(!options_.delay_levels.empty(), "delay_levels must not be empty");
    require(options_.timer_precision > 0s, "timer_precision must be positive");
    require(options_.transaction_check_interval > 0s,
            "transaction_check_interval must be positive");
    for (const auto& [name, queues] : options_.topics) {
        require(queues > 0, "the topic '" + name + "' needs at least one queue");
        queue_counts_[name] = queues;
    }
    for (const auto& [name, topic] : options_.groups) {
        require(has_topic(topic), "add the topic '" + topic + "' that a group reads");
        require(!has_group(name), "the group '" + name + "' can read only one topic");
        Group& group = groups_[name];
        group.topic = topic;
        for (std::uint32_t number = 0; number < queue_counts_.at(topic); ++number)
            group.committed[{topic, number}] = 0;
        group.committed[retry_queue(name)] = 0;
    }
}

void Broker::advance(sim::WallTime now) {
    now_ = now;
    if (next_flush_ && next_flush_ <= now) {
        unflushed_.clear();
        next_flush_.reset();
    }
    while (!timers_.empty() && timers_.begin()->first <= now) {
        Stored message = remove(timers_.begin()->second);
        const Offset old_offset = message.offset;
        message.state = State::queued;
        events_.push_back({Kind::due, place(std::move(message))});
        for (auto& [offset, write] : unflushed_)
            if (write.message == old_offset) write.message = last_offset_;
    }
    const sim::Duration interval = options_.transaction_check_interval;
    // The next scan is at most one interval away, even if the clock was set back. The real broker
    // sleeps between scans, so its wall clock does not matter.
    sim::WallTime scan = std::min(next_scan_.value_or(now + interval), now + interval);
    if (scan <= now) {
        if (!is_stalled()) check_half_messages();
        scan += ((now - scan) / interval + 1) * interval;
    }
    next_scan_ = scan;
    for (auto& [name, group] : groups_) {
        std::erase_if(group.members, [&](const auto& each) { return each.second <= now; });
        std::erase_if(group.locks, [&](const auto& each) { return each.second.ends <= now; });
    }
}

std::optional<sim::WallTime> Broker::next_message_deadline() const {
    std::optional<sim::WallTime> first;
    if (!timers_.empty()) first = timers_.begin()->first;
    if (!halves_.empty()) keep_earlier(first, next_scan_);
    if (is_stalled()) keep_earlier(first, next_flush_);
    for (const auto& [name, group] : groups_)
        for (const auto& [queue, lock] : group.locks)
            if (!group.members.contains(lock.holder) &&
                pull(queue, group.committed.at(queue)) != nullptr)
                keep_earlier(first, lock.ends);
    return first;
}

std::optional<sim::WallTime> Broker::next_deadline() const {
    std::optional<sim::WallTime> first = next_message_deadline();
    keep_earlier(first, next_flush_);
    for (const auto& [name, group] : groups_)
        for (const auto& [client, expires] : group.members) keep_earlier(first, expires);
    return first;
}

Stored& Broker::place(Stored message) {
    const Offset offset = message.offset = ++last_offset_;
    if (message.state == State::queued) queues_[message.queue].insert(offset);
    if (message.state == State::delayed) timers_.emplace(message.due, offset);
    if (message.state == State::half) halves_.insert(offset);
    return log_[offset] = std::move(message);
}

Stored Broker::remove(Offset offset) {
    Stored message = std::move(log_.extract(offset).mapped());
    queues_[message.queue].erase(offset);
    timers_.erase({message.due, offset});
    halves_.erase(offset);
    return message;
}

Offset Broker::write(Stored message, Kind kind, Offset ended_half) {
    events_.push_back({kind, place(std::move(message))});
    schedule_flush(last_offset_, {last_offset_, ended_half});
    return last_offset_;
}

void Broker::schedule_flush(Offset offset, Write write) {
    if (!stall_ends_ && options_.disk_stall > 0s) stall_ends_ = now_ + options_.disk_stall;
    const sim::WallTime start =
        options_.flush == Flush::sync ? now_ : now_ + options_.flush_interval;
    const sim::WallTime done = std::max(start, stall_ends_.value_or(start));
    if (done <= now_) return;
    unflushed_[offset] = write;
    keep_earlier(next_flush_, done);
}

sim::Duration Broker::delay_of(std::uint32_t level) const {
    return options_.delay_levels[std::min<std::size_t>(level, options_.delay_levels.size()) - 1];
}

std::optional<Offset> Broker::send(const Message& message, std::uint64_t message_id,
                                   const std::optional<std::string>& producer_group) {
    const std::uint32_t key = message.sharding_key ? *message.sharding_key : next_queue_++;
    Stored stored{.message_id = message_id,
                  .body = message.body,
                  .queue = {message.topic, key % queue_counts_.at(message.topic)}};
    if (producer_group) {
        if (message.delay_level > 0 || message.deliver_at) return {};
        stored.state = State::half;
        stored.due = now_ + options_.transaction_timeout;
        stored.producer_group = *producer_group;
        return write(std::move(stored), Kind::half_stored);
    }
    if (message.delay_level > 0) {
        stored.due = now_ + delay_of(message.delay_level);
    } else if (message.deliver_at && *message.deliver_at > now_) {
        if (*message.deliver_at - now_ > options_.timer_max_delay) return {};
        const sim::Duration tick = options_.timer_precision;
        const sim::Duration excess = message.deliver_at->time_since_epoch() % tick;
        stored.due = *message.deliver_at + (tick - excess) % tick;
    } else {
        return write(std::move(stored), Kind::queued);
    }
    stored.state = State::delayed;
    return write(std::move(stored), Kind::delayed);
}

void Broker::end_transaction(Offset half, TransactionState state, std::uint32_t check) {
    const auto found = log_.find(half);
    if (found == log_.end() || state == TransactionState::unknown) return;
    Stored copy = found->second;
    const Offset ended = check == copy.checks && halves_.erase(half) > 0 ? half : 0;
    if (ended != 0) found->second.state = State::ended;
    if (state == TransactionState::commit) {
        copy.state = State::queued;
        write(std::move(copy), Kind::committed, ended);
    } else {
        events_.push_back({Kind::rolled_back, std::move(copy)});
        if (ended != 0) schedule_flush(++last_offset_, {.half = ended});
    }
}

void Broker::check_half_messages() {
    for (const Offset offset : std::set(halves_)) {
        Stored& half = log_.at(offset);
        if (half.checks >= options_.transaction_check_max) {
            half.state = State::parked;
            halves_.erase(offset);
            events_.push_back({Kind::parked, half});
        } else if (half.due < now_) {
            ++half.checks;
            events_.push_back({Kind::checked, half});
        }
    }
}

void Broker::heartbeat(const std::string& group, ClientId client) {
    groups_.at(group).members[client] = now_ + options_.consumer_timeout;
}

std::vector<QueueId> Broker::share(const std::string& group, ClientId client) const {
    const Group& state = groups_.at(group);
    const auto member = state.members.find(client);
    if (member == state.members.end()) return {};
    const auto index = static_cast<std::uint32_t>(std::distance(state.members.begin(), member));
    const auto members = static_cast<std::uint32_t>(state.members.size());
    const std::uint32_t queues = queue_counts_.at(state.topic);
    const auto start = [&](std::uint32_t i) {
        return i * (queues / members) + std::min(i, queues % members);
    };
    std::vector<QueueId> mine;
    for (std::uint32_t number = start(index); number < start(index + 1); ++number)
        mine.push_back({state.topic, number});
    if (index == 0) mine.push_back(retry_queue(group));
    return mine;
}

void Broker::disconnect(ClientId client) {
    for (auto& [name, group] : groups_) group.members.erase(client);
}

bool Broker::lock(const std::string& group, const QueueId& queue, ClientId client) {
    Lock& lock = groups_.at(group).locks.try_emplace(queue, Lock{client}).first->second;
    if (lock.holder != client) return false;
    lock.ends = now_ + options_.lock_lease;
    return true;
}

void Broker::unlock(const std::string& group, const QueueId& queue, ClientId client) {
    std::erase_if(groups_.at(group).locks, [&](const auto& each) {
        return each.first == queue && each.second.holder == client;
    });
}

const Stored* Broker::pull(const QueueId& queue, Offset from) const {
    const auto offsets = queues_.find(queue);
    if (offsets == queues_.end() || is_stalled()) return nullptr;
    const auto first = offsets->second.lower_bound(from);
    return first == offsets->second.end() ? nullptr : &log_.at(*first);
}

Offset Broker::committed(const std::string& group, const QueueId& queue) const {
    return groups_.at(group).committed.at(queue);
}

void Broker::commit(const std::string& group, const QueueId& queue, Offset next) {
    Group& state = groups_.at(group);
    state.committed.at(queue) = next;
    Offset& reached = state.reached[queue];
    for (const Stored* each = pull(queue, reached); each != nullptr && each->offset < next;
         each = pull(queue, each->offset + 1))
        events_.push_back({Kind::consumed, *each});
    reached = std::max(reached, next);
}

void Broker::send_back(const std::string& group, Stored message,
                       std::uint32_t max_reconsume_times) {
    const bool is_dead = message.reconsume_times >= max_reconsume_times;
    message.queue = is_dead ? QueueId{"%DLQ%" + group} : retry_queue(group);
    message.state = is_dead ? State::queued : State::delayed;
    message.due = now_ + delay_of(first_retry_level + message.reconsume_times);
    ++message.reconsume_times;
    write(std::move(message), is_dead ? Kind::dead_lettered : Kind::sent_back);
}

void Broker::crash() {
    next_scan_.reset();
    for (auto& [name, group] : groups_) {
        group.members.clear();
        group.locks.clear();
    }
}

void Broker::lose_machine() {
    crash();
    next_flush_.reset();
    for (const auto& [offset, write] : std::exchange(unflushed_, {})) {
        if (write.message != 0) events_.push_back({Kind::lost, remove(write.message)});
        if (const auto half = log_.find(write.half); half != log_.end()) {
            half->second.state = State::half;
            halves_.insert(write.half);
            events_.push_back({Kind::end_lost, half->second});
        }
    }
}

std::set<Offset> Broker::outstanding() const {
    std::set<Offset> all = halves_;
    for (const auto& [due, offset] : timers_) all.insert(offset);
    for (const auto& [name, group] : groups_)
        for (const auto& [queue, next] : group.committed)
            if (const auto offsets = queues_.find(queue); offsets != queues_.end())
                all.insert(offsets->second.lower_bound(next), offsets->second.end());
    return all;
}

}  // namespace redeliver::model::rocketmq
