#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/queue/core/leased_queue.h"
#include "sim/time.h"

/// Amazon SQS as a state machine. Source: the API description of 2012-11-05 that botocore ships,
/// and the answers of AWS that LocalStack's tests record.
///
/// It makes no random choices: a standard queue delivers its oldest visible messages, and never
/// delivers a message again before its visibility timeout has ended.
namespace redeliver::model::sqs {

/// Message ids count from 1 across all queues. A message keeps its id in a dead-letter queue.
using MessageId = std::uint64_t;

inline constexpr std::size_t max_batch_size = 10;
/// The longest time that a message can stay invisible after a receive, including all extensions.
inline constexpr std::chrono::hours max_visibility_timeout{12};
inline constexpr std::chrono::minutes deduplication_interval{5};

struct MessageAttribute {
    /// `String`, `Number` or `Binary`, with an optional `.label`.
    std::string type = "String";
    std::string value = {};
};
using MessageAttributes = std::map<std::string, MessageAttribute>;

struct Message {
    std::string body = {};
    MessageAttributes attributes = {};
    /// MessageGroupId. Only FIFO queues use it.
    std::string group = {};
    /// MessageDeduplicationId. Only FIFO queues use it. A message without one is never a duplicate.
    std::string deduplication_id = {};
    /// The system attribute AWSTraceHeader.
    std::string trace_header = {};
};

struct QueueSettings {
    bool is_fifo = false;
    sim::Duration visibility_timeout = std::chrono::seconds{30};
    sim::Duration delay = {};
    sim::Duration retention = std::chrono::days{4};
    /// Whether DeduplicationScope is `messageGroup` instead of `queue`.
    bool deduplicates_by_group = false;
    /// This and `max_receive_count` are the redrive policy. The policy has no effect unless the
    /// dead-letter queue exists.
    std::string dead_letter_queue = {};
    std::uint32_t max_receive_count = 10;
};

struct StoredMessage {
    MessageId id = 0;
    Message message = {};
    sim::WallTime sent_at = {};
    std::optional<sim::WallTime> first_received_at = {};
    sim::WallTime last_received_at = {};
    std::uint64_t last_consumer = 0;
    /// ApproximateReceiveCount, which includes the receives from earlier queues.
    std::uint32_t receive_count = 0;
    /// For a dead letter, the queue that it came from. Empty for other messages.
    std::string source_queue = {};
};

/// A ReceiptHandle. Every receive gives a new one.
struct Receipt {
    MessageId id = 0;
    std::uint32_t receive_count = 0;
};

struct Event {
    enum class Kind : std::uint8_t {
        sent,
        deduplicated,  ///< A send was dropped. `id` is the earlier message.
        received,
        visible_again,  ///< The message's visibility timeout has ended.
        deleted,
        dead_lettered,  ///< `queue` is the source queue, not the dead-letter queue.
        expired,        ///< The retention period has ended.
        purged
    };

    Kind kind = Kind::sent;
    std::string queue = {};
    MessageId id = 0;
    std::string body = {};
    std::uint32_t receive_count = 0;
};

struct Receive {
    std::size_t max_messages = 1;
    /// Overrides the queue's visibility timeout, if given.
    std::optional<sim::Duration> visibility_timeout = {};
    /// An id for the consumer, chosen by the caller. It is stored as the holder of the leases.
    std::uint64_t consumer = 0;
    /// ReceiveRequestAttemptId. Only FIFO queues use it.
    std::string attempt_id = {};
};

enum class VisibilityChange : std::uint8_t { changed, no_such_message, expired, too_long };

class Queue {
public:
    using Messages = queue::LeasedQueue<StoredMessage>;

    QueueSettings settings;

    const Messages& messages() const { return messages_; }
    /// Null if the message is not in this queue.
    const Messages::Entry* find(MessageId id) const;

private:
    friend class Service;
    /// The message group (empty unless `deduplicates_by_group`) and the deduplication id.
    using DeduplicationKey = std::pair<std::string, std::string>;

    void add(StoredMessage stored, sim::WallTime now, sim::Duration delay);
    StoredMessage remove(MessageId id);

    Messages messages_;
    std::map<MessageId, queue::MessageNumber> numbers_;
    std::set<std::pair<sim::WallTime, MessageId>> by_age_;
    /// The messages of each group of a FIFO queue. `group_heads_` has the oldest of each group.
    std::map<std::string, std::set<queue::MessageNumber>> groups_;
    std::set<queue::MessageNumber> group_heads_;
    /// For the latest messages that have left a FIFO queue: the receive count of the last receipt
    /// that had expired. `has_expired` needs it after the message is gone.
    std::map<MessageId, std::uint32_t> expired_receipts_;
    std::map<DeduplicationKey, MessageId> recently_sent_;
    std::deque<std::pair<sim::WallTime, DeduplicationKey>> deduplication_ends_;

    /// A receive of the last five minutes that had an attempt id, and that can be repeated.
    struct Attempt {
        sim::WallTime at;
        std::vector<Receipt> receipts;
    };
    /// The earlier receive that `command` repeats. Null if there is none, or if one of its messages
    /// has been deleted or is no longer in flight.
    const Attempt* repeated_by(const Receive& command) const;
    std::map<std::string, Attempt> attempts_;
};

/// All queues of one account. Time passes only in `advance`, so call that first. Any queue that you
/// name must exist, and you must check the limits of arguments yourself.
class Service {
public:
    /// Creates the queue, or replaces the settings of one that exists. `is_fifo` must not change.
    void set_queue(const std::string& name, QueueSettings settings);
    void delete_queue(const std::string& name);
    const std::map<std::string, Queue>& queues() const { return queues_; }

    /// Ends delays, visibility timeouts and retention periods. An earlier time is ignored.
    void advance(sim::WallTime now);
    sim::WallTime now() const { return now_; }
    /// When the next delay or visibility timeout ends.
    std::optional<sim::WallTime> next_deadline() const;

    /// Sends a message and returns its id. A FIFO queue drops a duplicate, and returns the id of
    /// the earlier message. `delay` overrides the queue's delay.
    MessageId send(const std::string& queue, Message message,
                   std::optional<sim::Duration> delay = {});

    struct Preview {
        std::vector<MessageId> received = {};
        std::vector<MessageId> dead_lettered = {};
    };
    /// Returns which messages `receive` would deliver or dead-letter now, and changes nothing.
    Preview preview(const std::string& queue, const Receive& command) const;

    /// A short poll. Redrive is lazy: a message that was received `max_receive_count` times moves
    /// to the dead-letter queue only when another receive finds it. A FIFO queue returns as many
    /// messages of one group as it can, and skips a group whose oldest message is in flight. The
    /// receipt of each returned message is `{id, receive_count}`. A repeat of an attempt id returns
    /// the same messages and receipts, and restarts their visibility timeout.
    std::vector<StoredMessage> receive(const std::string& queue, const Receive& command);

    /// Deletes a message, and returns whether it was in the queue. SQS reports success in both
    /// cases. AWS says that a delete with the receipt of an earlier receive "might not" work. This
    /// function always deletes, so skip the call to simulate the other outcome.
    bool delete_message(const std::string& queue, Receipt receipt);
    /// Whether the message is still there, and has been received again since this receipt.
    bool is_outdated(const std::string& queue, Receipt receipt) const;
    /// Whether this is a FIFO queue, and the receipt's visibility timeout has ended. SQS then
    /// refuses a delete, so check this before `delete_message`.
    bool has_expired(const std::string& queue, Receipt receipt) const;

    /// Sets a message's visibility timeout, counted from now. Zero makes the message visible at
    /// once. Returns `expired` if `has_expired` is true. Otherwise returns `no_such_message` if the
    /// message is gone, or has been received again since this receipt. Returns `too_long` if the
    /// timeout would end more than 12 hours after the receive. On a standard queue, the call can
    /// also hide a message whose timeout has already ended.
    VisibilityChange change_visibility(const std::string& queue, Receipt receipt,
                                       sim::Duration timeout);

    /// Removes all messages, also those in flight, and forgets the deduplication ids.
    void purge(const std::string& queue);
    void forget_deduplication_ids(const std::string& queue);

    /// Returns the events since the last call, in order. Call it regularly, or they pile up in
    /// memory.
    std::vector<Event> take_events() { return std::exchange(events_, {}); }

private:
    void record(Event::Kind kind, const std::string& queue, const StoredMessage& stored);

    std::map<std::string, Queue> queues_;
    std::vector<Event> events_;
    sim::WallTime now_ = {};
    MessageId last_id_ = 0;
};

}  // namespace redeliver::model::sqs
