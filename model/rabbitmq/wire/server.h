#pragma once

#include "model/rabbitmq/core/node.h"
#include "model/rabbitmq/wire/definitions.h"
#include "model/rabbitmq/wire/frames.h"
#include "model/rabbitmq/wire/protocol.h"
#include "model/rabbitmq/wire/work_queues.h"

namespace redeliver::model::rabbitmq::wire {

/// The pseudo-queue of direct reply-to.
inline constexpr std::string_view reply_to_name = "amq.rabbitmq.reply-to";

struct Channel {
    /// The server has sent channel.close, and ignores all else until the client confirms it.
    bool is_closing = false;
    bool confirms = false;
    std::uint64_t published = 0;
    /// An empty queue name stands for this one.
    std::string last_queue = {};
    /// The queue behind its latest consumer of `reply_to_name`. It ends with that consumer.
    std::string reply_queue = {};
    std::map<std::string, ConsumerId> consumers = {};
    /// In a test, the queue and the message of the latest tags, also after they are settled.
    std::map<DeliveryTag, std::pair<std::string, MessageId>> delivered = {};
};

struct Connection {
    /// `closing` waits for connection.close-ok.
    enum class State : std::uint8_t { fresh, started, tuning, tuned, open, closing, closed };

    OwnerId id = 0;
    std::uint16_t port = 0;
    State state = State::fresh;
    std::map<std::uint16_t, Channel> channels = {};
    std::size_t frame_max = max_frame_bytes;
    std::chrono::seconds heartbeat{};
    sim::WallTime last_heartbeat{};
    sim::WallTime last_input{};
    bool understands_cancel = false;
    bool understands_blocked = false;
    /// Its next basic.publish waits for memory.
    bool is_blocked = false;
    /// Its consumers are paused until it has read its output.
    bool is_congested = false;
    std::string user = {};
    /// Since when its client cannot be reached, on the scale of `Server::heartbeat_time`.
    std::optional<sim::WallTime> abandoned_at = {};
    /// The client's name for its library.
    std::string product = {};
    std::string output = {};

    ChannelId channel_id(std::uint16_t number) const { return id << 16U | number; }
    void send(std::uint16_t channel, Method method, const Writer& arguments = {}) {
        output += method_frame(channel, method, arguments);
    }
    /// Sends the method's `-ok`, unless the client has asked for none.
    void confirm(const Command& command, const Writer& arguments = {});
};

/// Executes AMQP commands on a node, and writes what follows to the connections' output.
class Server {
public:
    explicit Server(const Options& options);

    Node& node() { return node_; }
    const Node& node() const { return node_; }
    const std::map<OwnerId, Connection>& connections() const { return connections_; }
    Connection& connection_of(ChannelId channel) { return connections_.at(channel >> 16U); }
    /// Forgets all that clients have declared and published. None may be connected.
    void reset();
    /// Creates a durable queue of the default type, whose settings the first declaration may
    /// change.
    void guess_queue(const std::string& name);

    Connection& open(std::uint16_t port);
    void close(Connection& connection);
    /// In a test, throws ProtocolViolation for what is malformed or unsupported.
    void execute(Connection& connection, const Command& command);
    /// Returns false if the consumer can get nothing.
    bool deliver(ConsumerId consumer);
    /// RabbitMQ's memory alarm: whether the command is a basic.publish that must wait until
    /// consumers have made room. It tells the client when the wait starts and ends.
    bool blocks(Connection& connection, const Command& command);
    /// Tells the client that its publishing waits, or goes on.
    void set_blocked(Connection& connection, bool is_blocked) const;
    /// Pauses or resumes the connection's consumers.
    void set_congested(Connection& connection, bool is_congested);
    /// Tells clients what the node has done, and delivers what needs no step. Call it after any
    /// change. Returns the events since the last call.
    std::vector<Event> flush();

    /// The node's clock never goes back, so it may be ahead of the clients' clocks by this much.
    sim::Duration clock_ahead{};
    void advance(sim::WallTime now);
    std::optional<sim::WallTime> next_heartbeat() const;
    /// The broker under test stops its clock while workers work, so heartbeats have their own.
    sim::WallTime heartbeat_time() const { return has_client_time() ? client_time_ : node_.now(); }
    /// Returns the ports of the connections that it has dropped.
    std::vector<std::uint16_t> pass_client_time(sim::Duration time);
    /// One trial must not pay for the time that was skipped in the last.
    void forget_silence();

    // Faults.
    void time_out(ChannelId channel, sim::Duration timeout);
    void cancel(ConsumerId consumer);
    void restart();
    /// Closes the socket without a word, as after missed heartbeats.
    void drop(OwnerId connection);
    /// Answers the basic.publish with basic.nack.
    static void fail_publish(Connection& connection, const Command& command);

    const WorkQueues& work_queues() const { return work_queues_; }
    std::vector<std::string> notes() const;
    const std::vector<std::string>& refusals() const { return refusals_; }

private:
    bool has_client_time() const {
        return options_.is_test && (options_.is_chosen || options_.has_tested_clients);
    }
    std::vector<std::uint16_t> exchange_heartbeats();
    void on_connection(Connection& connection, const Command& command);
    void on_channel(Connection& connection, const Command& command);
    void dispatch(Connection& connection, Channel& channel, const Command& command);
    void close_channel(Connection& connection, std::uint16_t number, const Refusal& why,
                       Method cause);
    void close_connection(Connection& connection, const Refusal& why, Method cause);
    void release(Connection& connection);
    void report(const std::string& problem, bool ends_test);
    void note(const std::string& sentence);

    void declare_exchange(Connection& connection, const Command& command);
    void declare_queue(Connection& connection, Channel& channel, const Command& command);
    void bind(Connection& connection, const Channel& channel, const Command& command);
    void delete_queue(Connection& connection, const Channel& channel, const Command& command);
    /// The queue that the command's first text names. A test creates it if it is unknown.
    const Queue& named_queue(const Connection& connection, const Channel& channel,
                             const Command& command);
    const Queue& open_reply_queue(const Connection& connection, Channel& channel, bool is_auto_ack);
    void assume_queue(const std::string& name);
    void assume_exchange(const std::string& name);

    void consume(Connection& connection, Channel& channel, const Command& command);
    void get(Connection& connection, Channel& channel, const Command& command);
    Message message_of(const Connection& connection, const Command& publish) const;
    void publish(Connection& connection, const Command& command);
    void settle(Connection& connection, const Command& command);
    void send_content(ChannelId channel, const Queue& queue, const Delivery& delivery);
    void send_cancel(ChannelId channel, const std::string& tag);
    std::size_t memory_needed(const Command& publish) const;
    bool has_room_for(std::size_t bytes) const;

    Options options_;
    Definitions definitions_;
    Node node_;
    std::map<OwnerId, Connection> connections_;
    sim::WallTime client_time_{};
    OwnerId last_connection_ = 0;
    std::uint64_t last_name_ = 0;
    /// Nobody has declared these, so the first declaration decides their settings.
    std::set<std::string> guessed_queues_;
    std::set<std::string> guessed_exchanges_;
    WorkQueues work_queues_{options_.has_own_publishers};
    std::set<std::string> notes_;
    std::vector<std::string> refusals_;
};

}  // namespace redeliver::model::rabbitmq::wire
