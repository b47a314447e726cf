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
/// It makes no random choices: a standard queue delivers its oldest visible messages, and delivers
/// a message twice only if the caller asks for that.
namespace redeliver::model::sqs {

/// Counts from 1 across all queues. A message keeps it in a dead-letter queue.
using MessageId = std::uint64_t;

inline constexpr std::size_t max_batch_size = 10;
/// Counted from the receive, however often the timeout is extended.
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
    /// MessageGroupId. Only a FIFO queue looks at it.
    std::string group = {};
    /// Only a FIFO queue looks at it. A message without one is never a duplicate.
    std::string deduplication_id = {};
    /// The system attribute AWSTraceHeader.
    std::string trace_header = {};
};

struct QueueSettings {
    bool is_fifo = false;
    sim::Duration visibility_timeout = std::chrono::seconds{30};
    sim::Duration delay = {};
    sim::Duration retention = std::chrono::days{4};
    /// DeduplicationScope is `messageGroup`.
    bool deduplicates_by_group = false;
    /// The redrive policy. It has no effect while no queue has this name.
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
    /// The queue that has moved it here as a dead letter, if any.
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
        visible_again,  ///< Its visibility timeout has ended.
        deleted,
        dead_lettered,  ///< `queue` is the queue that it has left.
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
    /// The queue's own, if not given.
    std::optional<sim::Duration> visibility_timeout = {};
    /// The caller's number for the consumer. It becomes the holder of the leases.
    std::uint64_t consumer = 0;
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
    /// The group, if the scope is the group, and the deduplication id.
    using DeduplicationKey = std::pair<std::string, std::string>;

    void add(StoredMessage stored, sim::WallTime now, sim::Duration delay);
    StoredMessage remove(MessageId id);

    Messages messages_;
    std::map<MessageId, queue::MessageNumber> numbers_;
    std::set<std::pair<sim::WallTime, MessageId>> by_age_;
    /// The groups of a FIFO queue, and the oldest message of each.
    std::map<std::string, std::set<queue::MessageNumber>> groups_;
    std::set<queue::MessageNumber> group_heads_;
    /// Of the latest messages that have left a FIFO queue: the last receipt that had expired.
    std::map<MessageId, std::uint32_t> expired_receipts_;
    std::map<DeduplicationKey, MessageId> recently_sent_;
    std::deque<std::pair<sim::WallTime, DeduplicationKey>> deduplication_ends_;
};

/// All queues of one account. Time passes only in `advance`, so call that first. A queue that a
/// call names must exist, and the caller checks the limits of arguments.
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

    /// A FIFO queue drops a duplicate, and returns the id of the earlier message. `delay` replaces
    /// the queue's own.
    MessageId send(const std::string& queue, Message message,
                   std::optional<sim::Duration> delay = {});

    struct Preview {
        std::vector<MessageId> received = {};
        std::vector<MessageId> dead_lettered = {};
    };
    /// What `receive` would do now.
    Preview preview(const std::string& queue, std::size_t max_messages) const;

    /// A short poll. Redrive is lazy: a message that has had its `max_receive_count` receives moves
    /// to the dead-letter queue only when another receive comes across it. A FIFO queue gives as
    /// many messages of one group as it can, and none of a group whose oldest is in flight.
    /// The receipt of each is `{id, receive_count}`.
    std::vector<StoredMessage> receive(const std::string& queue, const Receive& command);

    /// Returns whether the message was there. SQS reports success in both cases. With an outdated
    /// receipt SQS "might not" delete. This does, so skip the call to get the other outcome.
    bool delete_message(const std::string& queue, Receipt receipt);
    /// Whether the message is still there, and has been received again since this receipt.
    bool is_outdated(const std::string& queue, Receipt receipt) const;
    /// Whether this is a FIFO queue, and the receipt's visibility timeout has ended. SQS then
    /// refuses a delete, so ask this first.
    bool has_expired(const std::string& queue, Receipt receipt) const;

    /// The new timeout counts from now. Zero makes the message visible at once, which is also how
    /// to get a duplicate delivery. An outdated receipt gets `no_such_message`. A standard queue
    /// hides a message again if its timeout has ended and nobody has received it since.
    VisibilityChange change_visibility(const std::string& queue, Receipt receipt,
                                       sim::Duration timeout);

    /// Removes all messages, also those in flight, and forgets the deduplication ids.
    void purge(const std::string& queue);
    void forget_deduplication_ids(const std::string& queue);

    /// What has happened since the last call, in order. Call it regularly, because events add up.
    std::vector<Event> take_events() { return std::exchange(events_, {}); }

private:
    void record(Event::Kind kind, const std::string& queue, const StoredMessage& stored);

    std::map<std::string, Queue> queues_;
    std::vector<Event> events_;
    sim::WallTime now_ = {};
    MessageId last_id_ = 0;
};

}  // namespace redeliver::model::sqs
