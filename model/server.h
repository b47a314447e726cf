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

/// What `redeliver test` needs from a server that real workers talk to. The trial loop decides when
/// each request is executed and when its reply is sent. It never looks inside either.
///
/// A server knows a worker by its port, because each process gets a port of its own.
namespace redeliver::model {

/// How a server hands out messages.
struct DeliveryStyle {
    /// It knows the state of each message, even of one that a library has published.
    bool is_tracked = false;
    /// It delivers again what is not acknowledged, without any worker asking for that.
    bool redelivers = false;
    /// It sends messages unasked, and gives no reply to their acknowledgements.
    bool pushes = false;
    /// Consumers share partitions and commit positions. A committed message may not be done, and a
    /// finished one may never be committed.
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

    /// The ports of the members.
    std::set<std::uint16_t> members = {};
    /// Every partition that a group wants has an owner that has asked for its records.
    bool is_balanced = false;
    /// A partition of a stable group whose owner has not asked for its records.
    std::optional<Unfetched> unfetched = {};
    /// The groups that have subscribed to the topic for the messages, and whether they have
    /// members.
    std::map<std::string, bool> subscribers = {};
    /// The shortest of all members.
    std::chrono::milliseconds session_timeout{0};
    /// The longest time that any member may spend on one batch.
    std::chrono::milliseconds poll_interval{0};
};

/// What a server still owes its consumers.
struct ServerBacklog {
    /// It owes each item that is unread or delivered. Valid until the next call of the server.
    std::span<const Place> places = {};
    std::optional<ConsumerGroups> groups = {};
};

/// What skipping time must respect.
struct TimeLimits {
    /// When the server will next do something about a message by itself.
    std::optional<sim::WallTime> next_deadline = {};
    /// A longer jump would make a client miss a heartbeat.
    std::optional<std::chrono::milliseconds> longest_jump = {};
    /// The same for clients whose timers cannot be seen, as in Go.
    std::optional<std::chrono::milliseconds> longest_blind_jump = {};
    /// How long nothing must happen before a message counts as lost or stuck.
    std::chrono::seconds horizon = std::chrono::hours{2};
};

/// For servers whose clients need heartbeats, so that time passes only in short jumps. It outlasts
/// Kafka's usual poll interval of 5 minutes, and a retry after 10.
inline constexpr std::chrono::seconds horizon_with_heartbeats = std::chrono::minutes{15};

/// Linux gives up a connection whose bytes are not acknowledged for this long (`tcp_retries2`).
inline constexpr std::chrono::seconds tcp_retransmission_timeout{925};

/// How a connection begins to use TLS. Servers see only the plain bytes.
enum class TlsStart : std::uint8_t {
    never,
    /// The client's first bytes may be a handshake.
    by_client,
    /// The server greets only after the handshake.
    always,
    // The client asks for it in the server's own protocol.
    postgres,
    mysql,
    smtp
};

/// The side of a server where workers can wait for messages.
class Inbox {
public:
    virtual ~Inbox() = default;

    virtual DeliveryStyle style() const = 0;
    /// `the built-in Redis`
    virtual std::string description() const = 0;
    /// The variable that a message about a missing connection recommends: `REDIS_URL`.
    virtual std::string_view address_variable() const = 0;

    /// Whether the workers have shown where `publish` must put messages.
    virtual bool can_publish() const = 0;
    /// Why they have not, and what to do about it.
    virtual std::string why_cannot_publish() const = 0;
    /// Sentences for the summary that are not true of an application.
    virtual std::vector<std::string> worker_notes() const { return {}; }
    /// All streams, topics or queues in which the workers wait for messages.
    virtual std::vector<std::string> inputs() const = 0;
    /// Returns the item that holds the message. With bodies, the first field is `@key`.
    /// `input` is one of `inputs`, or empty for the usual place.
    virtual Item publish(const MessageFields& fields, const std::string& input) = 0;
    /// From the next `reset` on, it gives no message an id below this number. Workers may
    /// deduplicate by id, and their database remembers earlier runs.
    virtual void start_ids_at(std::uint64_t /*number*/) {}
};

class Server {
public:
    struct Socket {
        int descriptor = -1;
        bool has_output = false;
    };

    virtual ~Server() = default;

    /// `Redis`, `PostgreSQL`
    virtual std::string_view name() const = 0;
    /// The variables that tell a worker to connect to this loopback port.
    virtual std::map<std::string, std::string> environment(std::uint16_t port) const = 0;
    /// The same as placeholders for its arguments: `{port}`.
    virtual std::map<std::string, std::string> placeholders(std::uint16_t port) const = 0;
    /// Null unless messages can be published here.
    virtual Inbox* inbox() { return nullptr; }
    /// Clients ask it once and remember the answer. So its outage shows only in a new process that
    /// gets its first message.
    virtual bool is_cached_by_clients() const { return false; }

    /// Where clients look for such a server if their settings are those of a developer's machine.
    /// The services of an application also reach it at these ports.
    virtual std::vector<std::uint16_t> usual_ports() const { return {}; }
    /// It passes requests on to services. `open` gets the number of the route in place of a port.
    virtual bool leads_to_service() const { return false; }

    virtual TlsStart tls_start(std::uint16_t /*port*/) const { return TlsStart::by_client; }

    /// Whether it needs a second port for each worker, so that clients can be sent to another node.
    virtual bool has_second_node() const { return false; }
    virtual void set_second_port(std::uint16_t /*port*/, std::uint16_t /*second*/) {}

    // A connection has one request at a time: `request`, then `execute`, then `reply`. All of these
    // may throw ProtocolViolation.

    /// `port` is the one that the client has connected to.
    virtual void open(ConnectionId connection, std::uint16_t port) = 0;
    /// Takes bytes as they arrive, cut anywhere.
    virtual void feed(ConnectionId connection, std::string_view bytes) = 0;
    /// Bytes that were fed and not yet executed.
    virtual std::size_t buffered(ConnectionId connection) const = 0;
    /// Null while no complete request has arrived. A waiting request becomes an ordinary one when
    /// there is something to return, so ask again after anything has changed.
    virtual const Request* request(ConnectionId connection) = 0;
    virtual void execute(ConnectionId connection) = 0;
    /// Nothing while the request is still running.
    virtual std::optional<Response> reply(ConnectionId connection) = 0;
    /// What the server sends without a request: handshakes and notifications. It is never held.
    virtual Response unasked(ConnectionId /*connection*/) { return {}; }
    virtual void close(ConnectionId connection) = 0;
    /// Like `close`, but the server is not told. It hears nothing more, not even what was fed and
    /// not yet executed, and keeps what the connection holds until its own timeout.
    virtual void abandon(ConnectionId connection) { close(connection); }
    /// What the server could not parse on this open connection, and may therefore have missed: `a
    /// malformed request (bad method)`. A test with such a connection cannot pass.
    virtual std::string unparsed(ConnectionId /*connection*/) const { return {}; }
    /// The process that had this port has ended, and its connections are closed.
    virtual void client_gone(std::uint16_t /*port*/) {}

    // For a server that stands in front of a real one.

    /// The sockets to the real server, which the loop also waits on.
    virtual std::vector<Socket> sockets() const { return {}; }
    /// Whether it still works on a request of a client that is gone.
    virtual bool has_orphaned_requests() { return false; }
    /// Whether a client waits for its next word outside any request, as during a login.
    virtual bool owes_reply() const { return false; }
    /// Whether a running request waits for another client's lock. Nothing if that is unknown.
    virtual std::optional<bool> waits_for_lock(ConnectionId /*connection*/) { return {}; }

    // Faults. model/worker_fault.h describes the table that names them.

    /// False for a row of its table that means nothing to these workers.
    virtual bool has_use_for(std::string_view /*fault*/) const { return true; }
    /// Starts a fault, just before the connection's request is executed.
    virtual void inject(std::string_view /*fault*/, ConnectionId /*connection*/) {}
    /// Ends a fault that lasts.
    virtual void heal(std::string_view /*fault*/) {}
    /// The process with this port has been silent for longer than the server waits for it.
    virtual void time_out_client(std::uint16_t /*port*/) {}

    // Data.

    /// Valid until the next call of any member.
    virtual const std::vector<Place>& places() = 0;
    virtual ServerBacklog backlog() { return {places()}; }
    /// The same data as reports show it. Times count from the last `next_trial`.
    virtual std::vector<Table> tables() { return tables_of_places(places()); }
    /// Prepares the next trial. Connections stay open.
    virtual void next_trial() {}
    /// Announces the key of a message of this trial.
    virtual void expect(const std::string& /*key*/) {}
    /// Removes the messages in these places. Readers of the places must not notice.
    virtual void clear(const std::vector<Place>& /*places*/) {}
    /// Removes all data, as a restart without persistence does. No client is connected.
    virtual void reset() {}
    /// Remembers the data that an application has when it has started.
    virtual void keep_start_state() {}
    /// Goes back to it while clients stay connected. Returns false if it cannot.
    virtual bool restore_start_state() { return true; }
    /// Remembers the data for `roll_back`.
    virtual void checkpoint() {}
    virtual void roll_back() {}
    /// Whether `roll_back` leaves the other connections undisturbed. If not, only a failover may
    /// use it.
    virtual bool can_undo() const { return false; }

    // Time.

    virtual TimeLimits time_limits() { return {}; }
    /// False if the server ignores `set_time` and follows the machine's clock.
    virtual bool has_own_clock() { return true; }
    /// For a server without that: its work takes real time, but its date is that of the workers.
    virtual bool has_skipped_time_of_day() const { return false; }
    /// The server's clock moves only by this call.
    virtual void set_time(sim::WallTime /*now*/) {}
    /// Moves the clock back. Data that expires keeps the time that it has left.
    virtual void rewind(sim::WallTime /*now*/) {}
    /// This much time has passed for the clients. Sends the heartbeats that are due, closes the
    /// connections of clients that have missed theirs, and returns the ports of those.
    virtual std::vector<std::uint16_t> pass_client_time(sim::Duration /*time*/) { return {}; }

    /// Sentences for the summary.
    virtual std::vector<std::string> notes() const { return {}; }
    /// Requests that were refused, each with advice. They often explain why a worker fails.
    virtual std::vector<std::string> refusals() const { return {}; }
};

}  // namespace redeliver::model
