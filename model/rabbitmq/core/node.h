#pragma once

#include <deque>
#include <limits>
#include <map>
#include <set>
#include <utility>

#include "model/queue/core/leased_queue.h"
#include "model/rabbitmq/core/exchanges.h"
#include "model/rabbitmq/core/types.h"

namespace redeliver::model::rabbitmq {

struct Queue {
    struct Stored {
        MessageId id = 0;
        Message message;
        std::optional<sim::WallTime> expires = {};
        /// The message's effective priority in this queue. 0 is the lowest.
        int priority = 0;
        /// The message was requeued, and is listed in `Queue::returns`.
        bool is_returned = false;
    };
    using Entry = queue::LeasedQueue<Stored>::Entry;

    std::string name;
    QueueSettings settings;
    /// The effective rules: the queue's arguments combined with its policy.
    QueueRules rules = {};
    /// The queue's messages. `Lease::holder` is the id of the channel that got the delivery.
    queue::LeasedQueue<Stored> messages = {};
    /// The requeued messages of a quorum queue. It delivers them first, in the order of requeueing.
    std::deque<queue::MessageNumber> returns = {};
    /// The ready messages with a priority above 0 that are not in `returns`. The pairs hold the
    /// negated priority, so that the highest sorts first.
    std::set<std::pair<int, queue::MessageNumber>> urgent = {};
    /// Counts the deliveries that did not come from `returns`. `head` uses the count to interleave
    /// the priorities of a quorum queue.
    std::size_t turns = 0;
    /// The consumers in round-robin order, starting with the one whose turn is next.
    std::vector<ConsumerId> consumers = {};
    /// The total size of the ready messages' bodies, for `max_length_bytes`.
    std::size_t ready_bytes = 0;
    /// The sum of `memory_of` over all messages, including the unacknowledged ones.
    std::size_t memory = 0;

    /// Returns up to `most` ready messages, in the order in which they would be delivered.
    std::vector<const Entry*> head(std::size_t most) const;
};

/// About how many bytes one copy of the message takes in a queue.
inline std::size_t memory_of(const Message& message) {
    return sizeof(Queue::Entry) + message.body.size() + message.properties.size();
}

/// One RabbitMQ node as a state machine. It never delivers by itself: the caller asks
/// `next_consumer` or `deliverable`, and then calls `deliver`. Only `advance` moves its clock. A
/// command throws a Refusal where RabbitMQ would refuse it.
class Node {
public:
    static constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

    /// A delivery that waits for its acknowledgement.
    struct Unacknowledged {
        std::string queue;
        queue::MessageNumber number = 0;
        MessageId id = 0;
        /// The consumer that got the delivery, or 0 if basic.get fetched it.
        ConsumerId consumer = 0;
        sim::WallTime delivered_at{};
        /// The consumer timeout. It is empty if `forget_messages` has removed the message.
        std::optional<sim::Duration> timeout = {};
    };

    explicit Node(sim::WallTime now = sim::wall_start) : now_(now) {}

    Exchanges& exchanges() { return exchanges_; }
    const Exchanges& exchanges() const { return exchanges_; }
    const std::map<std::string, Queue>& queues() const { return queues_; }
    /// Returns the queue. Throws a Refusal if it does not exist or is exclusive to another
    /// connection.
    const Queue& queue_for(const std::string& name, OwnerId connection) const;
    void declare_queue(const std::string& name, const QueueSettings& settings);
    /// Replaces a queue's settings. Use it when a client declares a queue that was created earlier
    /// with guessed settings.
    void change_queue(const std::string& name, const QueueSettings& settings);
    void bind(const std::string& exchange, const std::string& queue, const std::string& key);
    /// `delete_queue` and `purge` return the number of ready messages that they removed.
    std::size_t delete_queue(const std::string& name);
    std::size_t purge(const std::string& name);

    /// Returns the queue names that the message's routing keys lead to. Some queues may not exist.
    std::set<std::string> route(const Message& message) const;
    Routed publish(const Message& message);

    // Channels need no opening: the node creates a channel when its id is first used.

    /// basic.qos. The limit applies to each consumer that starts later, or with `is_global` to the
    /// channel as a whole. 0 means no limit.
    void set_prefetch(ChannelId channel, std::uint32_t count, bool is_global = false);
    /// Cancels the channel's consumers, and requeues its unacknowledged messages.
    void close_channel(ChannelId channel);
    /// Deletes the connection's exclusive queues. Close its channels first.
    void close_connection(OwnerId connection);

    ConsumerId consume(Consumer consumer);
    /// Cancels the consumer. Its unacknowledged deliveries stay on the channel.
    void cancel(ConsumerId consumer);
    /// Flow control: a paused consumer gets no messages, whatever its prefetch allows.
    void set_paused(ConsumerId consumer, bool is_paused);
    const std::map<ConsumerId, Consumer>& consumers() const { return consumers_; }

    /// The consumer that gets the queue's next message by round robin, if one can get it now.
    std::optional<ConsumerId> next_consumer(const std::string& queue) const;
    /// The messages that prefetch allows the consumer to get now.
    std::vector<MessageId> deliverable(ConsumerId consumer, std::size_t most = unlimited) const;
    /// Delivers one message, if one is deliverable.
    std::optional<Delivery> deliver(ConsumerId consumer);
    std::optional<Delivery> get(ChannelId channel, const std::string& queue, bool is_auto_ack);

    /// Returns the deliveries that `settle` would affect, or none if the tag is unknown.
    std::vector<std::pair<DeliveryTag, Unacknowledged>> covered(ChannelId channel, DeliveryTag tag,
                                                                bool multiple) const;
    /// Acknowledges or rejects a delivery. `multiple` includes all earlier tags. With tag 0, it
    /// includes all tags, which basic.recover needs.
    void settle(ChannelId channel, DeliveryTag tag, bool multiple, Settlement how);

    sim::WallTime now() const { return now_; }
    /// Expires messages and applies the consumer timeout. An earlier time changes nothing.
    void advance(sim::WallTime now);
    std::optional<sim::WallTime> next_deadline() const;
    /// Simulates a broker restart, which closes all channels. Durable exchanges and durable queues
    /// survive with their bindings, except for exclusive queues and auto-delete queues that had a
    /// consumer. Classic queues keep their persistent messages, and quorum queues keep all.
    void restart();

    /// Empties a queue, including its unacknowledged messages. A later ack or nack for one of them
    /// does nothing.
    void forget_messages(const std::string& name);

    /// Events and notices accumulate until they are taken, so call both functions regularly.
    std::vector<Event> take_events() { return std::exchange(events_, {}); }
    std::vector<Notice> take_notices() { return std::exchange(notices_, {}); }

private:
    struct Channel {
        std::uint32_t prefetch = 0;
        std::uint32_t global_prefetch = 0;
        /// The number of unacknowledged deliveries to the channel's consumers, for
        /// `global_prefetch`.
        std::uint32_t pushed = 0;
        DeliveryTag last_tag = 0;
        bool is_closing = false;
        std::map<DeliveryTag, Unacknowledged> unacknowledged = {};

        /// The oldest unacknowledged delivery that is subject to the consumer timeout, or null.
        const Unacknowledged* oldest() const;
    };

    std::size_t prefetch_credit(ConsumerId id) const;
    bool is_outranked(ConsumerId id) const;
    Delivery hand_out(Queue& queue, ChannelId channel, ConsumerId consumer, bool is_auto_ack);
    void free_room(Channel& channel, Unacknowledged& delivery);
    void requeue(Queue& queue, queue::MessageNumber number);
    Queue::Entry& store(Queue& queue, const Message& message);
    /// Returns false if the queue is full and refuses the message.
    bool enqueue(Queue& queue, const Message& message);
    void dead_letter(Queue& queue, queue::MessageNumber number, DeathReason reason);
    /// Dead-letters or drops the messages at the head of each queue that have expired, or that make
    /// the queue exceed its maximum length.
    void trim_heads();
    void expire_heads(Queue& queue);
    void drop_excess(Queue& queue);
    Queue::Entry remove(Queue& queue, queue::MessageNumber number, Event::Kind why);
    void record(Event::Kind kind, const Queue& queue, const Queue::Entry& entry);

    sim::WallTime now_;
    Exchanges exchanges_;
    std::map<std::string, Queue> queues_;
    std::map<ChannelId, Channel> channels_;
    std::map<ConsumerId, Consumer> consumers_;
    MessageId last_message_ = 0;
    ConsumerId last_consumer_ = 0;
    std::vector<Event> events_;
    std::vector<Notice> notices_;
};

}  // namespace redeliver::model::rabbitmq
