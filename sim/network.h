#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/distribution.h"
#include "sim/node.h"
#include "sim/operation.h"
#include "sim/process.h"
#include "sim/scheduler.h"

namespace redeliver::sim {

/// A client's end of a connection, which is opened at the first request and again after it was
/// lost.
enum class ConnectionId : std::uint32_t {};

/// What the client can know about a request.
enum class Fate : std::uint8_t {
    arrived,  ///< an answer came, be it the server's error
    refused,  ///< nothing reached the network
    lost      ///< no answer will come: the server may have applied it or not
};

/// What may be done when the connection was lost since the last request.
enum class Continuity : std::uint8_t {
    any_session,  ///< connect again
    same_session  ///< refuse: the request makes sense only in the session that is gone
};

/// How a request is addressed.
struct RequestTo {
    ConnectionId connection{};
    OperationKind operation = 0;
    Subject subject = Subject::none;  ///< None for a poll, which is about the client itself.
    Duration timeout{};               ///< After which the client gives up, locally.
    Continuity continuity = Continuity::any_session;
};

/// Requests and answers over connections: first in, first out in each direction, with latency,
/// one-way partitions, resets, and messages that the wire swallows.
///
/// A connection that lost a message delivers nothing further in that direction, as TCP would not
/// skip it. A client that gives up waiting closes its end: what it does not read cannot be told
/// from the answer to its next request. That does not cancel what the server does.
class Network {
public:
    struct Configuration {
        /// One way, drawn for every message.
        Distribution latency =
            uniform(std::chrono::microseconds{200}, std::chrono::milliseconds{2});
        /// How long it takes to learn that a silent server cannot be connected to.
        Duration connect_timeout = std::chrono::seconds{1};
        /// When a server gives up a session whose machine vanished without a farewell.
        Duration keepalive = std::chrono::seconds{60};
    };

    Network(World& world, const Configuration& configuration)
        : world_(world), configuration_(configuration) {
        connections_.reserve(48);
        exchanges_.reserve(16);
    }

    ConnectionId connect(NodeId client, NodeId server);
    /// Whether the client still believes in the session of its last request.
    bool is_open(ConnectionId connection) const { return at(connection).is_open; }

    using Continuity = sim::Continuity;

    /// Begins a request: counts it, and lets a fault strike before it is sent. Not valid when the
    /// server cannot be reached, which takes the time that it takes to find out.
    ExchangeId begin(Process& self, const RequestTo& to);
    static bool is_valid(ExchangeId exchange) { return exchange.index != ExchangeId{}.index; }

    /// Sends the request begun, blocks until its fate is known, and lets go of it.
    Fate await(Process& self, ExchangeId exchange, Duration timeout);

    /// Instead of `await`: sends the request begun, and frees its connection for more. See Ticket.
    void send(Process& self, ExchangeId id, Duration timeout);
    /// Whether the outcome of a request that was sent in this way is known.
    bool is_decided(ExchangeId id) const;
    /// Blocks until it is, and lets go of the request.
    Fate collect(Process& self, ExchangeId id);
    /// Lets go of it without waiting.
    void abandon(ExchangeId id);

    // For services.

    SessionNumber session_of(ExchangeId exchange) const { return at(exchange).session; }
    NodeId client_of(ExchangeId exchange) const { return at(exchange).client; }
    Address address_of(ExchangeId exchange) const { return at(exchange).address; }
    /// The step that put the request on the wire: the cause of whatever serves it.
    StepNumber sent_step(ExchangeId exchange) const { return at(exchange).sent; }
    /// Whether the server still owes an answer: the request was not cut off meanwhile.
    bool is_owed(ExchangeId exchange) const {
        return is_current(exchange) && at(exchange).place == Place::at_server;
    }
    /// Sends the answer of `content` (a hash of it) on its way; ignored when none is owed.
    void reply(ExchangeId exchange, std::uint64_t content);

    // For the world.

    enum class Direction : std::uint8_t { request, reply };
    /// Of a message on the wire: the business of its client, in the order of its session.
    Turn turn_of(ExchangeId exchange, Direction direction) const;
    /// Of everything on the wire, at servers and between nodes, in no order.
    std::uint64_t outline() const;
    /// Who opened a session, as far as its connection has not been opened again.
    NodeId client_of_session(SessionNumber session) const;
    /// Of a farewell, in the order of the session that it ends.
    Turn turn_of(std::uint32_t connection, SessionNumber session, Direction direction) const;

    /// Nearly every answer comes in time, so deadlines are kept off the agenda. None of these is
    /// earlier than this.
    Instant first_deadline() const { return first_deadline_; }
    /// Finds out which is the first. If that is not well after `next`, the deadlines of all who
    /// wait are put on the agenda, in the places that they would have had there.
    void look_at_deadlines(Instant next);
    void keep_no_deadlines_aside() { keeps_deadlines_aside_ = false; }
    std::vector<NodeId> clients_with_deadlines_aside() const;

    /// The world has another seed.
    void draw_anew();

    void on_arrival(ExchangeId exchange);
    void on_reply_arrival(ExchangeId exchange);
    void on_disconnect(std::uint32_t connection, SessionNumber session);
    void on_server_gone(std::uint32_t connection, SessionNumber session);
    NodeId server_of_exchange(std::uint32_t index) const { return exchanges_[index]->server; }
    NodeId client_of_exchange(std::uint32_t index) const { return exchanges_[index]->client; }
    NodeId server_of_connection(std::uint32_t index) const { return connections_[index]->server; }
    NodeId client_of_connection(std::uint32_t index) const { return connections_[index]->client; }

    /// Closes every connection of a node that crashed.
    void node_crashed(NodeId node, CrashOf of);
    /// Both ends of the node's connections learn that they are gone.
    /// False when it had none.
    bool reset_node(NodeId node);
    /// Only the sessions that clients have with this server end: a standby took over.
    void server_lost(NodeId node, CrashOf of);
    /// Nothing sent by `from` reaches `to` before `until`; of several partitions the last counts.
    /// True when it makes an earlier one last longer.
    bool partition(NodeId from, NodeId to, Instant until, StepNumber because,
                   std::uint32_t fault = no_fault);
    /// False when there was no such partition, or it lasts beyond `now`.
    bool heal_partition(NodeId from, NodeId to, Instant now);
    std::vector<std::pair<NodeId, NodeId>> partitions() const;
    /// The node's ends of its connections are gone, and the other ends do not know. False when it
    /// had none.
    bool half_open(NodeId node);
    /// What a node sends and is sent takes `by` longer until `until`; of several delays of a node
    /// the longest counts.
    void delay(NodeId node, Duration by, Instant until, std::uint32_t fault);
    /// False when there was none that ended by `now`.
    bool end_delay(NodeId node, Instant now);

    /// Requests under way that are about something other than a node's own polling.
    std::size_t in_flight_about_subjects() const { return about_subjects_; }

private:
    /// What a request knows of the session that it was sent in.
    struct Line {
        std::uint32_t connection = 0;
        SessionNumber session = 0;
        std::uint32_t server_incarnation = 0;
        NodeId client{};
        NodeId server{};
    };
    struct Exchange;
    struct Connection : Line {
        bool is_open = false;  // As the client sees it.
        bool loses_requests = false;
        bool loses_replies = false;
        SessionNumber ended = 0;   // The last session that the server has seen the end of.
        std::uint32_t opened = 0;  // How many sessions this client has had.
        const Node* client_node = nullptr;
        const Node* server_node = nullptr;
        Instant last_request_arrival{};
        Instant last_reply_arrival{};
        Exchange* current = nullptr;
        std::vector<Exchange*> pipelined;  // Sent by `send`, and not yet collected.
    };
    /// Where a request, or its answer, is.
    enum class Place : std::uint8_t { with_client, to_server, at_server, to_client, gone };
    /// How far a request has come. It begins as zeros.
    struct Progress {
        Agenda::Handle deadline{};     // Once it is on the agenda.
        StepNumber trouble = no_step;  // What kept the answer away.
        StepNumber replied = no_step;
        Place place = Place::with_client;
        bool was_reset = false;
        bool is_aimed_at = false;  // By a fault, at one of its points; or it may be.
        bool is_dropped = false;   // By one of them, before it is sent.
        bool has_arrived = false;
        bool was_let_go = false;       // By its client.
        bool is_on_fast_path = false;  // Its client is waiting for the server's call to return.
        bool is_pipelined = false;
    };
    /// Where the latencies of all requests about one subject are drawn from.
    struct Latencies {
        Choices::Source request;
        Choices::Source reply;
    };
    struct RecentLatencies {
        Subject subject = Subject::none;
        Latencies latencies;
    };
    struct Exchange : Line, Progress {
        ExchangeId id;
        Connection* link = nullptr;
        Latencies latencies;
        Address address{};
        Sent as_sent{};  // The same as steps tell it.
        StepNumber sent = no_step;
        StepNumber arrived = no_step;   // Set if the reply came before the wait.
        Process* waiting = nullptr;     // The client, while it waits,
        Instant waits_until{};          // and until when.
        Agenda::Ticket ticket{};        // Of that deadline.
        Agenda::Ticket reply_ticket{};  // Of an answer that was given on the fast path.
        Exchange* next_free = nullptr;
        std::uint32_t dropped_by = no_fault;

        bool has_deadline_aside() const { return waiting != nullptr && deadline.item == nullptr; }
    };
    struct Wall {
        NodeId from;
        NodeId to;
        Instant until;
        StepNumber because;
        std::uint32_t fault;
    };
    struct Delay {
        NodeId node;
        Duration by;
        Instant until;
        std::uint32_t fault;
    };

    Connection& at(ConnectionId id) const { return *connections_[static_cast<std::size_t>(id)]; }
    Exchange& at(ExchangeId id) const { return *exchanges_[id.index]; }
    bool is_current(ExchangeId id) const { return at(id).id.generation == id.generation; }
    bool has_obstacles() const { return obstacles_ > 0; }

    // The way that nearly all requests take.
    Exchange& allocate(Connection& connection, const Address& address);
    void begin_waiting(Process& self, Exchange& exchange, Duration timeout);
    void schedule_deadline(Exchange& exchange);
    [[gnu::noinline]] void note_early_deadline(Exchange& exchange);
    Instant arrival_of_request(Exchange& exchange, Duration delay);
    void schedule_arrival(Instant instant, ExchangeId id, Agenda::Ticket ticket);
    /// Schedules a reply that was given on the fast path, in the place that it took then.
    [[gnu::noinline]] void schedule_reply(Instant instant, const Exchange& exchange);
    bool try_fast_path(Process& self, Exchange& exchange, Instant arrival, Agenda::Ticket ticket);
    bool is_served(const Exchange& exchange) const;
    bool arrives_as_usual(const Exchange& exchange) const;
    void hand_to_server(Exchange& exchange);
    void record_replied(Exchange& exchange, std::uint64_t content);
    void put_reply_on_wire(Exchange& exchange, Duration delay);
    void hand_to_client(Exchange& exchange);
    void finish(Exchange& exchange);
    void put(Exchange& exchange, Place place);
    void let_go(Exchange& exchange);

    // What goes wrong on it.
    [[gnu::noinline]] ExchangeId begin_at_risk(Process& self, const RequestTo& to);
    /// False when the request is refused.
    bool reconnect(Process& self, const RequestTo& to, const Address& address);
    bool is_reachable(const Connection& connection);
    void open(Connection& connection);
    [[gnu::noinline]] void refuse(Process& self, const Connection& connection,
                                  const Address& address);
    [[gnu::noinline]] void add_slot();
    [[gnu::noinline]] void send_at_risk(Process& self, Exchange& exchange, Duration timeout);
    void put_request_on_wire(Exchange& exchange);
    bool loses_request(Exchange& exchange);
    [[gnu::cold, gnu::noinline]] bool holds_up_request(Exchange& exchange);
    bool postpones_for_pause(ExchangeId id, NodeId server_id);
    bool reached_dead_end(const Exchange& exchange);
    [[gnu::noinline]] void reply_at_risk(Exchange& exchange, std::uint64_t content);
    bool loses_reply(Exchange& exchange);
    void swallow(Exchange& exchange, Swallowed what, StepNumber because);
    [[gnu::noinline]] Fate conclude_at_risk(Process& self, Exchange& exchange);
    void conclude_loss(Process& self, Exchange& exchange);

    void finish_any(Exchange& exchange);
    [[gnu::noinline]] void keep_reply(Exchange& exchange);
    void lose_pipelined(Connection& connection, StepNumber because);

    void close_by_client(std::uint32_t connection);
    void cut_off(SessionNumber session, StepNumber because);
    void client_crashed(std::uint32_t index, CrashOf of);
    void tell_client_gone(std::uint32_t connection, Duration after);
    void tell_server_gone(std::uint32_t connection, SessionNumber session);
    const Latencies& latencies_of(Subject subject);
    [[gnu::noinline]] void find_latencies(RecentLatencies& recent, Subject subject) const;
    Duration latency(const Choices::Source& source, const Address& address) const;
    Duration round_trip(const Address& address);
    Duration farewell_latency(const Connection& connection);
    /// How much longer a message between the two takes.
    [[gnu::noinline]] Duration delay_between(NodeId one, NodeId other);
    const Wall* wall_between(NodeId from, NodeId to) const;
    /// The same for a message that is to go there now and would arrive but for the wall.
    const Wall* wall_met(NodeId from, NodeId to);
    void lose_client_end(std::uint32_t index, StepNumber because);
    void lose_server_end(std::uint32_t index, StepNumber because);

    World& world_;
    Configuration configuration_;
    std::vector<std::unique_ptr<Connection>> connections_;
    std::vector<std::unique_ptr<Exchange>> exchanges_;
    Exchange* free_ = nullptr;  // The first slot that nobody has.
    std::vector<Wall> walls_;
    std::vector<Delay> delays_;
    std::size_t obstacles_ = 0;  // Walls and delays.
    Instant first_deadline_ = Instant::max();
    bool keeps_deadlines_aside_ = true;
    std::array<RecentLatencies, 64> recent_{};
    std::size_t about_subjects_ = 0;
    SessionNumber next_session_ = 1;
};

}  // namespace redeliver::sim
