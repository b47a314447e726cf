#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/protocol.h"
#include "model/table.h"
#include "sim/time.h"

/// The interface that `redeliver test` needs from a server that real workers talk to. The trial
/// loop decides when each request is executed and when its reply is sent, but never parses either.
///
/// A server identifies a worker by the port that it connects to: each process gets its own port.
namespace redeliver::model {

/// How a server hands out messages.
struct DeliveryStyle {
    /// The server knows the state of each message, even of one that a library has published.
    bool is_tracked = false;
    /// The server redelivers unacknowledged messages by itself, without a request from a worker.
    bool redelivers = false;
    /// The server pushes messages to consumers, and does not reply to their acknowledgements.
    bool pushes = false;
    /// Consumers share partitions and commit positions. The work on a committed message might be
    /// unfinished, and a finished message might never be committed.
    bool has_groups = false;
    /// A message has a body and a key. Otherwise it has only fields.
    bool has_bodies = true;
};

/// The consumer groups that read from a server.
struct ConsumerGroups {
    struct Unfetched {
        std::uint16_t owner = 0;
        std::string topic;
        std::int32_t partition = 0;
    };

    /// The ports that identify the workers in the groups.
    std::set<std::uint16_t> members = {};
    /// True if every subscribed partition has an owner that has started to fetch from it.
    bool is_balanced = false;
    /// A partition of a stable group whose owner has not started to fetch from it, if there is one.
    std::optional<Unfetched> unfetched = {};
    /// The groups that subscribe to the topic to which `redeliver test` publishes. The value is
    /// true if the group has members.
    std::map<std::string, bool> subscribers = {};
    /// True if a member has lost a partition in a rebalance since `Server::next_trial`.
    bool has_moved_partition = false;
    /// The shortest session timeout that any member has asked for so far, and at most 45 s.
    std::chrono::milliseconds session_timeout{0};
    /// The longest time for processing one batch (max.poll.interval.ms) that any member has asked
    /// for so far.
    std::chrono::milliseconds poll_interval{0};
};

/// The messages that a server still has to deliver, or that wait for an acknowledgement.
struct ServerBacklog {
    /// The backlog consists of the items in these queues, topics or keys whose state is `unread` or
    /// `delivered`. The span is valid until the next call to the server.
    std::span<const Place> places = {};
    std::optional<ConsumerGroups> groups = {};
};

/// Limits on how far the trial loop may move the clock forward when it skips idle time.
struct TimeLimits {
    /// When the server will next do something about a message by itself.
    std::optional<sim::WallTime> next_deadline = {};
    /// The longest safe clock jump. A longer one would make a client miss a heartbeat.
    std::optional<std::chrono::milliseconds> longest_jump = {};
    /// A further limit on clock jumps, for clients whose timers redeliver cannot see, as in Go.
    std::optional<std::chrono::milliseconds> longest_blind_jump = {};
    /// How long a trial must go without progress before a message counts as lost or stuck.
    std::chrono::seconds horizon = std::chrono::hours{2};
};

/// The `TimeLimits::horizon` of servers whose clients need heartbeats. It is short because time can
/// pass only in small jumps there. It still exceeds Kafka's default poll interval of 5 minutes, and
/// a retry delay of 10 minutes.
inline constexpr std::chrono::seconds horizon_with_heartbeats = std::chrono::minutes{15};

/// Linux closes a connection whose data stays unacknowledged for this long (`tcp_retries2`).
inline constexpr std::chrono::seconds tcp_retransmission_timeout{925};

/// A server has taken a message back from a client that did not settle it in time.
struct Takeback {
    /// The port that identifies the client.
    std::uint16_t port = 0;
    std::chrono::milliseconds held_for{0};
};

/// How a connection starts to use TLS. A `Server` sees only the decrypted bytes.
enum class TlsStart : std::uint8_t {
    never,
    /// TLS is optional: the client's first bytes may be a TLS handshake.
    by_client,
    /// TLS comes first: the server sends its greeting only after the handshake.
    always,
    // With these, the client requests TLS within the server's own protocol, as with STARTTLS.
    postgres,
    mysql,
    smtp
};

/// The interface of a broker for publishing test messages to the streams, topics or queues that
/// workers read.
class Inbox {
public:
    virtual ~Inbox() = default;

    virtual DeliveryStyle style() const = 0;
    /// Describes the broker for reports: `the built-in Redis`.
    virtual std::string description() const = 0;
    /// The environment variable to recommend when a worker does not connect: `REDIS_URL`.
    virtual std::string_view address_variable() const = 0;

    /// Whether the workers' requests have revealed where `publish` must put messages.
    virtual bool can_publish() const = 0;
    /// Explains why `can_publish` is false, and what the user can do about it.
    virtual std::string why_cannot_publish() const = 0;
    /// Notes for the summary of a worker test. They are left out when a whole application is
    /// tested.
    virtual std::vector<std::string> worker_notes() const { return {}; }
    /// All streams, topics or queues in which the workers wait for messages.
    virtual std::vector<std::string> inputs() const = 0;
    /// Whether the default input is a FIFO queue, which delivers each group's messages in order.
    virtual bool has_message_groups() const { return false; }
    /// Publishes a message, and returns its entry in the stream, topic or queue. `input` is one of
    /// `inputs()`, or empty for the default one. If `DeliveryStyle::has_bodies` is set, the first
    /// field has the name "@key" and holds the message's key: Kafka's record key, or the message
    /// group in an SQS FIFO queue. RabbitMQ ignores it.
    virtual Item publish(const MessageFields& fields, const std::string& input) = 0;
    /// Asks the server to start its message ids at this number after the next `reset`. Workers may
    /// deduplicate by id, and their database still holds the ids of earlier messages. Only Kafka
    /// implements this, for its offsets.
    virtual void start_ids_at(std::uint64_t /*number*/) {}
};

class Server {
public:
    struct Socket {
        int descriptor = -1;
        bool has_output = false;
    };

    virtual ~Server() = default;

    /// The server's name in reports: `Redis`, `PostgreSQL`.
    virtual std::string_view name() const = 0;
    /// The environment variables that make a worker connect to this loopback port.
    virtual std::map<std::string, std::string> environment(std::uint16_t port) const = 0;
    /// The values of placeholders such as `{port}` in a worker's command line, for this port.
    virtual std::map<std::string, std::string> placeholders(std::uint16_t port) const = 0;
    /// Null unless messages can be published here.
    virtual Inbox* inbox() { return nullptr; }
    /// True if clients query the server once and cache the answer, as with a schema registry. An
    /// outage then affects only a new process that gets its first message.
    virtual bool is_cached_by_clients() const { return false; }

    /// The default ports of this kind of server, which clients use with development settings. The
    /// services of an application under test can also reach the server at these ports.
    virtual std::vector<std::uint16_t> usual_ports() const { return {}; }
    /// True if the server forwards requests to the services of an application. Instead of a port,
    /// `open` then gets a number that identifies the service and the port to forward to.
    virtual bool leads_to_service() const { return false; }

    virtual TlsStart tls_start(std::uint16_t /*port*/) const { return TlsStart::by_client; }

    /// Whether the server needs a second port per worker, to redirect clients to another node.
    virtual bool has_second_node() const { return false; }
    virtual void set_second_port(std::uint16_t /*port*/, std::uint16_t /*second*/) {}

    // A connection has one request at a time: `request`, then `execute`, then `reply`. All of these
    // may throw ProtocolViolation.

    /// Accepts a new connection. `port` is the one that the client has connected to.
    virtual void open(ConnectionId connection, std::uint16_t port) = 0;
    /// Passes the client's bytes to the server as they arrive. They may end in mid-request.
    virtual void feed(ConnectionId connection, std::string_view bytes) = 0;
    /// The number of bytes that were fed and not yet executed.
    virtual std::size_t buffered(ConnectionId connection) const = 0;
    /// Returns the next request, or null until a complete one has arrived. A waiting request
    /// becomes an ordinary one when there is data to return, so call this again after any change.
    virtual const Request* request(ConnectionId connection) = 0;
    virtual void execute(ConnectionId connection) = 0;
    /// Returns the reply, or nullopt while the request is still running.
    virtual std::optional<Response> reply(ConnectionId connection) = 0;
    /// Returns what the server sends without a request, such as handshakes and notifications. The
    /// trial loop never delays these bytes.
    virtual Response unasked(ConnectionId /*connection*/) { return {}; }
    virtual void close(ConnectionId connection) = 0;
    /// Leaves the connection half-open: the client is gone, but the server does not notice. Input
    /// that was fed and not yet executed is discarded. The server keeps what the connection holds
    /// until its own timeout ends. The default implementation just closes the connection.
    virtual void abandon(ConnectionId connection) { close(connection); }
    /// Describes input on this open connection that the server could not parse and may have missed,
    /// such as `a malformed request (bad method)`. A test with such a connection cannot pass.
    virtual std::string unparsed(ConnectionId /*connection*/) const { return {}; }
    /// The process that had this port has ended, and its connections are closed.
    virtual void client_gone(std::uint16_t /*port*/) {}

    // The next four functions are for a server that is a proxy for a real one.

    /// The sockets to the real server. The trial loop polls them along with its own.
    virtual std::vector<Socket> sockets() const { return {}; }
    /// Whether the real server is still executing a request of a client that is gone.
    virtual bool has_orphaned_requests() { return false; }
    /// Whether a client waits for data from the server outside any request, as during a login.
    virtual bool owes_reply() const { return false; }
    /// Whether a running request waits for another client's lock, or nullopt if that is unknown.
    virtual std::optional<bool> waits_for_lock(ConnectionId /*connection*/) { return {}; }

    // Fault injection. `fault` is the name of a `WorkerFault` (see model/worker_fault.h).

    /// Returns false if this fault of the server cannot affect the workers under test.
    virtual bool has_use_for(std::string_view /*fault*/) const { return true; }
    /// Starts a fault, just before the connection's request is executed.
    virtual void inject(std::string_view /*fault*/, ConnectionId /*connection*/) {}
    /// Ends a lasting fault that `inject` has started.
    virtual void heal(std::string_view /*fault*/) {}
    /// Makes the server time out the process with this port, as if it had missed its heartbeats. A
    /// server without heartbeats does nothing.
    virtual void time_out_client(std::uint16_t /*port*/) {}
    /// Makes the next rebalance give the partitions of the process with this port to another.
    virtual void move_partitions_of(std::uint16_t /*port*/) {}
    /// Those since the last call. Only a server on which a held message blocks its client has any.
    virtual std::vector<Takeback> new_takebacks() { return {}; }

    // Access to the server's data.

    /// Returns the data that the trial loop inspects, with one `Place` for each key, queue, topic
    /// or HTTP endpoint. The result is valid until the next call of any member.
    virtual const std::vector<Place>& places() = 0;
    virtual ServerBacklog backlog() { return {places()}; }
    /// The server's data as tables for reports. Times count from the last `next_trial`.
    virtual std::vector<Table> tables() { return tables_of_places(places()); }
    /// Prepares the next trial. Connections stay open.
    virtual void next_trial() {}
    /// Gives the server the key of a message of this trial, such as `o-1`, so that it can recognize
    /// requests about that message.
    virtual void expect(const std::string& /*key*/) {}
    /// Removes the messages in these queues or keys, without disturbing the clients that read from
    /// them. Kafka does not implement this.
    virtual void clear(const std::vector<Place>& /*places*/) {}
    /// Makes a broker lose its data, as a restart without persistence does. No client is connected.
    virtual void reset() {}
    /// Called after an application's start-up, to save what `restore_start_state` will need.
    virtual void keep_start_state() {}
    /// Makes the server look to an application as it did after start-up, while clients stay
    /// connected. For example, a real Redis restores its keys, and RabbitMQ empties its work
    /// queues. Returns false if the server cannot do that.
    virtual bool restore_start_state() { return true; }
    /// Saves the current data, so that `roll_back` can restore it.
    virtual void checkpoint() {}
    virtual void roll_back() {}
    /// Whether `roll_back` leaves the other connections undisturbed. If not, only a failover may
    /// use it.
    virtual bool can_undo() const { return false; }

    // The server's clock.

    virtual TimeLimits time_limits() { return {}; }
    /// False if the server ignores `set_time` and follows the machine's clock.
    virtual bool has_own_clock() { return true; }
    /// For a server without its own clock: true if its time of day, such as PostgreSQL's `now()`,
    /// skips ahead with the workers' clock. The server's work still takes real time.
    virtual bool has_skipped_time_of_day() const { return false; }
    /// Sets the server's clock, which does not advance by itself.
    virtual void set_time(sim::WallTime /*now*/) {}
    /// Moves the clock back. Data with an expiry keeps its remaining time to live.
    virtual void rewind(sim::WallTime /*now*/) {}
    /// Tells the server that this much time has passed for the clients. The server sends the
    /// heartbeats that are due, and disconnects clients that have missed theirs. Returns their
    /// ports.
    virtual std::vector<std::uint16_t> pass_client_time(sim::Duration /*time*/) { return {}; }

    /// Notes for the user, which are printed in the test's summary.
    virtual std::vector<std::string> notes() const { return {}; }
    /// Requests that were refused, each with advice. They often explain why a worker fails.
    virtual std::vector<std::string> refusals() const { return {}; }
};

}  // namespace redeliver::model
