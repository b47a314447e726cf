#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/rocketmq/core/options.h"

namespace redeliver::model::rocketmq {

/// A position in the commit log, from 1. The model also uses it as the offset in a queue.
using Offset = std::uint64_t;
/// Identifies one consumer instance. A restarted consumer gets a new id.
using ClientId = std::uint64_t;

inline constexpr std::uint32_t default_max_reconsume_times = 16;

struct QueueId {
    std::string topic;
    std::uint32_t number = 0;

    auto operator<=>(const QueueId&) const = default;
    std::string name() const { return topic + "-" + std::to_string(number); }
};

struct Stored {
    enum class State : std::uint8_t { queued, delayed, half, ended, parked };

    Offset offset = 0;
    std::uint64_t message_id = 0;
    std::string body = {};
    QueueId queue = {};
    State state = State::queued;
    std::uint32_t reconsume_times = 0;
    /// When a delayed message is due, or when a half message may first be checked.
    sim::WallTime due{};
    std::string producer_group = {};
    std::uint32_t checks = 0;
};

struct Event {
    enum class Kind : std::uint8_t {
        queued,
        delayed,
        due,
        sent_back,
        dead_lettered,
        consumed,
        lost,
        half_stored,
        committed,
        end_lost,
        rolled_back,
        checked,
        parked
    };
    Kind kind{};
    Stored message;
};

/// One RocketMQ broker as a state machine. Time passes only in `advance`.
class Broker {
public:
    /// Throws std::logic_error if the options are invalid.
    explicit Broker(Options options);

    /// Flushes, delivers delayed messages, checks half messages and expires consumers.
    void advance(sim::WallTime now);
    std::optional<sim::WallTime> next_deadline() const;
    /// Like `next_deadline`, but only for deadlines that a message waits for: a delay, a
    /// transaction check, a stalled disk, or the lock of a consumer that is gone.
    std::optional<sim::WallTime> next_message_deadline() const;
    std::vector<Event> take_events() { return std::exchange(events_, {}); }

    /// Stores a message and returns its offset, or nullopt for `SendStatus::illegal`. With a
    /// producer group, it stores a half message, which consumers cannot see until its transaction
    /// commits.
    std::optional<Offset> send(const Message& message, std::uint64_t message_id,
                               const std::optional<std::string>& producer_group = {});
    bool is_flushed(Offset offset) const { return !unflushed_.contains(offset); }
    /// Whether consumers must wait for a stalled disk. With synchronous flush, they see only
    /// messages that are on disk.
    bool is_stalled() const { return options_.flush == Flush::sync && next_flush_; }
    /// Commits or rolls back a half message. Every commit queues a copy for consumers, even if the
    /// message was already committed or rolled back, or the broker had given up checking it.
    ///
    /// `check` is the number of the transaction check that this call answers, or 0 for the sender's
    /// own result. The real broker copies the half message at each check, so only a result for the
    /// latest copy stops the checks.
    void end_transaction(Offset half, TransactionState state, std::uint32_t check = 0);

    /// Adds the consumer to the group, or keeps it there.
    void heartbeat(const std::string& group, ClientId client);
    /// Returns the queues that AllocateMessageQueueAveragely assigns to the consumer, from the
    /// group's topic and its retry topic.
    std::vector<QueueId> share(const std::string& group, ClientId client) const;
    /// The consumer leaves its group. Its locks stay until their leases end.
    void disconnect(ClientId client);
    /// Takes or renews the lock, unless another consumer of the group holds it.
    bool lock(const std::string& group, const QueueId& queue, ClientId client);
    void unlock(const std::string& group, const QueueId& queue, ClientId client);

    /// Returns the first message of the queue at or after this offset. Returns null if there is
    /// none, or while `is_stalled`.
    const Stored* pull(const QueueId& queue, Offset from) const;
    Offset committed(const std::string& group, const QueueId& queue) const;
    /// Commits the group's offset. Any consumer may commit any offset, even one that moves
    /// backwards.
    void commit(const std::string& group, const QueueId& queue, Offset next);
    /// Stores a copy of a failed message for a retry, at delay level 3 + `reconsume_times`. After
    /// `max_reconsume_times` retries, the copy goes to the dead-letter queue instead.
    void send_back(const std::string& group, Stored message, std::uint32_t max_reconsume_times);

    /// Simulates a crash of the process, which loses consumers and locks. Unflushed messages
    /// survive in the page cache.
    void crash();
    /// Like `crash`, but also loses the unflushed messages.
    void lose_machine();

    const Options& options() const { return options_; }
    const std::map<Offset, Stored>& log() const { return log_; }
    bool has_topic(const std::string& name) const { return queue_counts_.contains(name); }
    bool has_group(const std::string& name) const { return groups_.contains(name); }
    /// The messages that are delayed, that are half messages, or that a group has not consumed yet.
    std::set<Offset> outstanding() const;

private:
    struct Lock {
        ClientId holder = 0;
        sim::WallTime ends{};
    };
    struct Group {
        std::string topic;
        /// The group's committed offset in each queue of its topic, and in its retry queue.
        std::map<QueueId, Offset> committed;
        /// The highest offsets that were ever committed.
        std::map<QueueId, Offset> reached;
        std::map<QueueId, Lock> locks;
        /// The group's consumers, each with the time at which it expires without a heartbeat.
        std::map<ClientId, sim::WallTime> members;
    };
    struct Write {
        /// The written message's current offset, or 0 for a rollback, which writes no message.
        Offset message = 0;
        /// The half message that this write has committed or rolled back, or 0.
        Offset half = 0;
    };

    /// Appends the message to the commit log, records an event, and schedules the flush.
    Offset write(Stored message, Event::Kind kind, Offset ended_half = 0);
    void schedule_flush(Offset offset, Write write);
    /// Stores the message at the next offset, and adds it to `queues_`, `timers_` or `halves_`,
    /// depending on its state.
    Stored& place(Stored message);
    Stored remove(Offset offset);
    sim::Duration delay_of(std::uint32_t level) const;
    void check_half_messages();

    Options options_;
    sim::WallTime now_{};
    std::optional<sim::WallTime> next_scan_;
    std::optional<sim::WallTime> next_flush_;
    std::optional<sim::WallTime> stall_ends_;
    Offset last_offset_ = 0;
    std::uint32_t next_queue_ = 0;
    std::map<std::string, std::uint32_t> queue_counts_;
    std::map<std::string, Group> groups_;
    std::map<Offset, Stored> log_;
    std::map<QueueId, std::set<Offset>> queues_;
    std::set<std::pair<sim::WallTime, Offset>> timers_;
    std::set<Offset> halves_;
    std::map<Offset, Write> unflushed_;
    std::vector<Event> events_;
};

}  // namespace redeliver::model::rocketmq
