#pragma once

#include <utility>

#include "model/rabbitmq/core/node.h"
#include "model/rabbitmq/wire/definitions.h"
#include "model/rabbitmq/wire/frames.h"
#include "model/rabbitmq/wire/protocol.h"
#include "model/rabbitmq/wire/work_queues.h"

namespace redeliver::model::rabbitmq::wire {

/// The name of the pseudo-queue for RabbitMQ's direct reply-to feature (RPC without a reply queue).
inline constexpr std::string_view reply_to_name = "amq.rabbitmq.reply-to";

struct Channel {
    /// The server has sent channel.close, and ignores other commands until the client confirms it.
    bool is_closing = false;
    bool confirms = false;
    std::uint64_t published = 0;
    /// The queue that was last declared on this channel. An empty queue name in a command means it.
    std::string last_queue = {};
    /// The hidden queue of the channel's latest direct reply-to consumer. It is deleted with that
    /// consumer.
    std::string reply_queue = {};
    std::map<std::string, ConsumerId> consumers = {};
    /// Under `redeliver test`, maps the tags of recent deliveries from work queues to their queue
    /// and message, even after they are settled.
    std::map<DeliveryTag, std::pair<std::string, MessageId>> delivered = {};
};

struct Connection {
    /// The stages of the AMQP handshake and shutdown. `closing` waits for connection.close-ok.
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
    /// The connection is blocked by a memory alarm: its next basic.publish must wait.
    bool is_blocked = false;
    /// The client reads too slowly, so its consumers are paused until `output` has been sent.
    bool is_congested = false;
    std::string user = {};
    /// Set for a half-open connection: when its client became unreachable, by
    /// `Server::heartbeat_time`.
    std::optional<sim::WallTime> abandoned_at = {};
    /// The name of the client library, as the client has reported it.
    std::string product = {};
    std::string output = {};

    ChannelId channel_id(std::uint16_t number) const { return id << 16U | number; }
    void send(std::uint16_t channel, Method method, const Writer& arguments = {}) {
        output += method_frame(channel, method, arguments);
    }
    /// Sends the `-ok` reply to the command, unless the client has set no-wait.
    void confirm(const Command& command, const Writer& arguments = {});
};

/// Executes AMQP commands on a `Node`, and writes replies and deliveries to `Connection::output`.
class Server {
public:
    explicit Server(const Options& options);

    Node& node() { return node_; }
    const Node& node() const { return node_; }
    const std::map<OwnerId, Connection>& connections() const { return connections_; }
    Connection& connection_of(ChannelId channel) { return connections_.at(channel >> 16U); }
    /// Forgets everything that clients have declared and published. No client may be connected.
    void reset();
    /// Creates a queue that no client has declared, as a durable queue of the default type. The
    /// first declaration may change its settings.
    void guess_queue(const std::string& name);

    Connection& open(std::uint16_t port);
    void close(Connection& connection);
    /// Executes a command. Under `redeliver test`, throws ProtocolViolation if it is malformed or
    /// unsupported.
    void execute(Connection& connection, const Command& command);
    /// Delivers one message to the consumer. Returns false if none is deliverable.
    bool deliver(ConsumerId consumer);
    /// Simulates RabbitMQ's memory alarm. Returns true if the command is a basic.publish that must
    /// wait until consumers have freed memory. Notifies the client when the wait starts and ends.
    /// Under `redeliver test`, it always returns false.
    bool blocks(Connection& connection, const Command& command);
    /// Blocks or unblocks publishing, and notifies a client that supports connection.blocked.
    void set_blocked(Connection& connection, bool is_blocked) const;
    /// Pauses or resumes the connection's consumers.
    void set_congested(Connection& connection, bool is_congested);
    /// Sends the node's notices to the clients, and makes the deliveries that the trial loop does
    /// not control. Call it after any change. Returns the events since the last call.
    std::vector<Event> flush();

    /// The node's clock never goes back, so it may be ahead of the clients' clocks by this much.
    sim::Duration clock_ahead{};
    void advance(sim::WallTime now);
    std::optional<sim::WallTime> next_heartbeat() const;
    /// The clock for heartbeats. `redeliver test` stops the broker's clock while workers are busy.
    /// So if RabbitMQ's clients are under test, heartbeats follow a separate clock, which
    /// `pass_client_time` advances.
    sim::WallTime heartbeat_time() const { return has_client_time() ? client_time_ : node_.now(); }
    /// Advances the clients' clock. Returns the ports of the connections that were dropped for
    /// missed heartbeats.
    std::vector<std::uint16_t> pass_client_time(sim::Duration time);
    /// Restarts all heartbeat timeouts, so that time skipped in one trial cannot disconnect a
    /// client in the next.
    void reset_heartbeat_timeouts();

    // The next five functions are used to inject faults.
    void time_out(ChannelId channel, sim::Duration timeout);
    void cancel(ConsumerId consumer);
    void restart();
    /// Closes the socket without sending connection.close, as RabbitMQ does after missed
    /// heartbeats.
    void drop(OwnerId connection);
    /// Answers the basic.publish with basic.nack.
    static void fail_publish(Connection& connection, const Command& command);

    const WorkQueues& work_queues() const { return work_queues_; }
    std::vector<std::string> notes() const;
    const std::vector<std::string>& refusals() const { return refusals_; }
    std::vector<Takeback> new_takebacks() { return std::exchange(takebacks_, {}); }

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
    /// Returns the queue that `command.texts[0]` names. Under `redeliver test`, an unknown queue
    /// may be created first (see `assume_queue`).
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
    /// Queues and exchanges that were created without a declaration. Their first declaration
    /// decides their settings.
    std::set<std::string> guessed_queues_;
    std::set<std::string> guessed_exchanges_;
    WorkQueues work_queues_{options_.has_own_publishers};
    std::set<std::string> notes_;
    std::vector<std::string> refusals_;
    std::vector<Takeback> takebacks_;
};

}  // namespace redeliver::model::rabbitmq::wire
