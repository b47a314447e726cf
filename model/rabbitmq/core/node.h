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
        /// What this queue makes of the message's priority. 0 is the lowest.
        int priority = 0;
        /// It is in `returns`.
        bool is_returned = false;
    };
    using Entry = queue::LeasedQueue<Stored>::Entry;

    std::string name;
    QueueSettings settings;
    /// Its arguments and its policy, combined.
    QueueRules rules = {};
    /// The holder of a lease is a channel.
    queue::LeasedQueue<Stored> messages = {};
    /// A quorum queue delivers returned messages first, in the order of their return.
    std::deque<queue::MessageNumber> returns = {};
    /// The other ready messages that have a priority. It is negated, so the highest comes first.
    std::set<std::pair<int, queue::MessageNumber>> urgent = {};
    /// The deliveries that did not come from `returns`.
    std::size_t turns = 0;
    /// The one whose turn it is comes first.
    std::vector<ConsumerId> consumers = {};
    /// The bodies of the ready messages, for `max_length_bytes`.
    std::size_t ready_bytes = 0;
    /// The `memory_of` all its messages, including the unacknowledged ones.
    std::size_t memory = 0;

    /// The first ready messages, in the order of delivery.
    std::vector<const Entry*> head(std::size_t most) const;
};

/// About how many bytes one copy of the message takes in a queue.
inline std::size_t memory_of(const Message& message) {
    return sizeof(Queue::Entry) + message.body.size() + message.properties.size();
}

/// It never delivers by itself: the caller asks `next_consumer` or `deliverable`, and then calls
/// `deliver`. Its clock moves only by `advance`. Commands throw a Refusal where RabbitMQ refuses.
class Node {
public:
    static constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

    /// A delivery that waits for its acknowledgement.
    struct Unacknowledged {
        std::string queue;
        queue::MessageNumber number = 0;
        MessageId id = 0;
        /// 0 after basic.get.
        ConsumerId consumer = 0;
        sim::WallTime delivered_at{};
        /// Nothing after `forget_messages`.
        std::optional<sim::Duration> timeout = {};
    };

    explicit Node(sim::WallTime now = sim::wall_start) : now_(now) {}

    Exchanges& exchanges() { return exchanges_; }
    const Exchanges& exchanges() const { return exchanges_; }
    const std::map<std::string, Queue>& queues() const { return queues_; }
    /// Refuses a queue that does not exist, or that is exclusive to another connection.
    const Queue& queue_for(const std::string& name, OwnerId connection) const;
    void declare_queue(const std::string& name, const QueueSettings& settings);
    /// For a test harness that had to guess a queue's settings.
    void change_queue(const std::string& name, const QueueSettings& settings);
    void bind(const std::string& exchange, const std::string& queue, const std::string& key);
    /// Both return the number of ready messages that they removed.
    std::size_t delete_queue(const std::string& name);
    std::size_t purge(const std::string& name);

    /// The names that its routing keys lead to. Not all of them need to be queues.
    std::set<std::string> route(const Message& message) const;
    Routed publish(const Message& message);

    // A channel exists from its first use.

    /// basic.qos: for each consumer that starts later, or shared by the channel. 0 means no limit.
    void set_prefetch(ChannelId channel, std::uint32_t count, bool is_global = false);
    /// Cancels its consumers and requeues what it has not acknowledged.
    void close_channel(ChannelId channel);
    /// Deletes the connection's exclusive queues. Close its channels first.
    void close_connection(OwnerId connection);

    ConsumerId consume(Consumer consumer);
    /// Its deliveries stay unacknowledged on the channel.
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

    /// What `settle` would settle. It is empty for an unknown tag.
    std::vector<std::pair<DeliveryTag, Unacknowledged>> covered(ChannelId channel, DeliveryTag tag,
                                                                bool multiple) const;
    /// `multiple` includes all earlier tags, and with tag 0 all tags, as basic.recover needs.
    void settle(ChannelId channel, DeliveryTag tag, bool multiple, Settlement how);

    sim::WallTime now() const { return now_; }
    /// Expires messages and applies the consumer timeout. An earlier time changes nothing.
    void advance(sim::WallTime now);
    std::optional<sim::WallTime> next_deadline() const;
    /// Closes all channels. Durable exchanges and queues stay, with their bindings, with the
    /// persistent messages of classic queues, and with all messages of quorum queues.
    void restart();

    /// For a test harness: removes even unacknowledged messages. Settling them later does nothing.
    void forget_messages(const std::string& name);

    /// The caller must take both regularly.
    std::vector<Event> take_events() { return std::exchange(events_, {}); }
    std::vector<Notice> take_notices() { return std::exchange(notices_, {}); }

private:
    struct Channel {
        std::uint32_t prefetch = 0;
        std::uint32_t global_prefetch = 0;
        /// Unacknowledged deliveries to its consumers.
        std::uint32_t pushed = 0;
        DeliveryTag last_tag = 0;
        bool is_closing = false;
        std::map<DeliveryTag, Unacknowledged> unacknowledged = {};

        /// The delivery that the consumer timeout looks at, or null.
        const Unacknowledged* oldest() const;
    };

    std::size_t room_of(ConsumerId id) const;
    bool is_outranked(ConsumerId id) const;
    Delivery hand_out(Queue& queue, ChannelId channel, ConsumerId consumer, bool is_auto_ack);
    void free_room(Channel& channel, Unacknowledged& delivery);
    void requeue(Queue& queue, queue::MessageNumber number);
    Queue::Entry& store(Queue& queue, const Message& message);
    /// Returns false if the queue is full and refuses the message.
    bool enqueue(Queue& queue, const Message& message);
    void dead_letter(Queue& queue, queue::MessageNumber number, DeathReason reason);
    /// Dead-letters from the heads of all queues what has expired or exceeds the maximum length.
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
