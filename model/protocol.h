#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/table.h"
#include "sim/time.h"

/// What the trial loop of `redeliver test` needs from a server that real workers talk to. The loop
/// decides when each request is executed and when its reply is sent. It never looks inside either.
namespace redeliver::model {

enum class ConnectionId : std::uint64_t {};

/// The most that a client may send ahead of the server, and the most that one request or one reply
/// may hold.
inline constexpr std::size_t max_input_bytes = std::size_t{64} << 20U;

/// A client did something that ends the test. The text continues a sentence that starts with the
/// client's name, and says what to do: "connects to Redis with TLS: use redis://".
class ProtocolViolation : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Faults that need the server's help. The loop injects the others itself.
enum class ServerFault : std::uint8_t {
    forgotten,
    memory_full,
    failed,
    slow,
    timed_out,
    cancelled,
    restarts,
    failed_in_part,
    ignored,
    delivered_twice
};

/// The next request of a connection, as the server would treat it now.
struct Request {
    enum class Role : std::uint8_t {
        setup,       ///< Sets up the connection or is only queued. Never a step.
        waiting,     ///< A blocking read with nothing to return. Executing it times it out.
        empty_poll,  ///< Looks for messages, and will find none.
        ordinary
    };
    enum class Meaning : std::uint8_t { none, reads, claims, settles, lists_pending };

    Role role = Role::ordinary;
    Meaning meaning = Meaning::none;
    /// The name of the step in tables, cases and --accept files: `XACK`, `POST /charges`.
    std::string name = {};
    /// Names that released versions gave this step. Stored files still use them.
    std::vector<std::string> former_names = {};
    /// What it works on, if the name does not say: the key of a Redis command.
    std::string target = {};
    /// The parts that make it this kind of request. The loop ignores numbers and ids in them.
    std::vector<std::string> shape = {};
    /// All parts that may contain the key of a message.
    std::vector<std::string> texts = {};
    /// The `Item::id` of each message that it will deliver or settle, if the server knows them.
    std::vector<std::string> item_ids = {};
    /// How long a waiting request blocks. None means for ever.
    std::optional<std::chrono::milliseconds> timeout = {};
    /// How long a message must have been idle before this request claims it.
    std::optional<std::chrono::milliseconds> idle_threshold = {};
    /// It asks for messages in the place where `Broker::publish` puts them, and will not fail.
    bool reads_published = false;
    /// It makes the worker a consumer, or a member of a consumer group.
    bool joins_group = false;
    /// It appends records to a topic.
    bool produces = false;
    /// It belongs to the same transaction as the connection's previous request.
    bool continues_transaction = false;
    /// It may touch data that it does not name.
    bool is_script = false;
    /// The client does not wait for a reply, so holding the request does not hold the client.
    bool is_unanswered = false;
    /// It changes when another request takes the place of one that was not executed. A broker's
    /// push is a request that gives way to what the client sends.
    std::uint64_t identity = 0;
    std::set<ServerFault> faults = {};
    /// The request with its arguments, for people. Reports show `texts` if this is empty.
    std::string line = {};
};

struct Response {
    std::string bytes = {};
    /// The parts that may contain the key of a message.
    std::vector<std::string> texts = {};
    /// Equal for two replies that say the same, even if their framing or date differs.
    std::string content = {};
    bool changed_data = false;
    /// The server closes the connection after these bytes.
    bool closes = false;
    /// The reply, for people. Reports show `texts` if this is empty.
    std::string line = {};
};

/// One entry of a place.
struct Item {
    /// Known only where the server itself tracks deliveries to the workers.
    enum class State : std::uint8_t { untracked, unread, delivered, settled };

    std::string text = {};
    /// Only for places of the kind `map`, where `text` is the field.
    std::string value = {};
    /// Unique in the server. Empty if the server gives it no id.
    std::string id = {};
    /// The id as clients write it. Items of different places may share it.
    std::string short_id = {};
    State state = State::untracked;
    std::string consumer = {};
    std::uint32_t deliveries = 0;
    /// Orders calls across places.
    std::uint64_t sequence = 0;
};

/// Something in a server that can hold a message or show its effect: a key, a queue, the calls of
/// one HTTP endpoint.
struct Place {
    enum class Kind : std::uint8_t {
        calls,
        stream,
        list,
        value,
        map,
        set,
        sorted_set,
        topic,
        queue
    };

    Kind kind = Kind::stream;
    std::string name = {};
    /// Tells apart places that have the same name.
    std::uint32_t database = 0;
    std::optional<std::chrono::milliseconds> expires_in = {};
    std::vector<Item> items = {};
};

/// A table for each place, and one table for all places that hold a single value.
std::vector<Table> tables_of_places(const std::vector<Place>& places);

/// Words as one line of limited length, for `Request::line` and `Response::line`. A word that is
/// empty or has a blank is put in quotes.
std::string line_of_words(const std::vector<std::string>& words);

class Protocol {
public:
    virtual ~Protocol() = default;

    /// `Redis`, `PostgreSQL`
    virtual std::string_view name() const = 0;
    /// The variables that tell a worker to connect to this loopback port.
    virtual std::map<std::string, std::string> environment(std::uint16_t port) const = 0;
    /// The same as placeholders for its arguments: `{port}`.
    virtual std::map<std::string, std::string> placeholders(std::uint16_t port) const = 0;

    /// Clients ask it once and remember the answer. So its outage shows only in a new process that
    /// gets its first message.
    virtual bool is_cached_by_clients() const { return false; }

    // A connection has one request at a time: `request`, then `execute`, then `reply`. All of these
    // may throw ProtocolViolation.

    virtual void open(ConnectionId connection) = 0;
    /// What the loop calls. `port` is the one that the client has connected to.
    virtual void open_on(ConnectionId connection, std::uint16_t /*port*/) { open(connection); }
    /// The process that had this port has ended, and its connections are closed.
    virtual void client_gone(std::uint16_t /*port*/) {}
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
    virtual Response unasked(ConnectionId connection) = 0;
    virtual void close(ConnectionId connection) = 0;

    struct Socket {
        int descriptor = -1;
        bool has_output = false;
    };
    /// The sockets to a real server, which the loop also waits on.
    virtual std::vector<Socket> sockets() const { return {}; }
    /// Whether the server still works on a request of a client that is gone.
    virtual bool has_orphaned_requests() { return false; }
    /// Whether a client waits for the server's next word outside any request, as during a login.
    virtual bool owes_reply() const { return false; }
    /// Whether a running request waits for another client's lock. Nothing if that is unknown.
    virtual std::optional<bool> waits_for_lock(ConnectionId /*connection*/) { return {}; }

    /// Starts a fault, just before the connection's request is executed.
    virtual void inject(ServerFault /*fault*/, ConnectionId /*connection*/) {}
    /// Ends a fault that lasts: `memory_full` and `slow`.
    virtual void heal(ServerFault /*fault*/) {}

    /// Valid until the next call of any member.
    virtual const std::vector<Place>& places() = 0;
    /// The same data as reports show it. Times count from the last `next_trial`.
    virtual std::vector<Table> tables() { return tables_of_places(places()); }
    /// Prepares the next trial. Connections stay open.
    virtual void next_trial() {}
    /// Announces the key of a message of this trial.
    virtual void expect(const std::string& /*key*/) {}

    /// Sentences for the summary.
    virtual std::vector<std::string> notes() const { return {}; }
    /// Requests that were refused, each with advice. They often explain why a worker fails.
    virtual std::vector<std::string> refusals() const { return {}; }
};

/// The server where workers wait for their messages.
class Broker : public Protocol {
public:
    using Fields = std::vector<std::pair<std::string, std::string>>;

    /// `the built-in Redis`
    virtual std::string description() const = 0;

    /// The variable that a message about a missing connection recommends: `REDIS_URL`.
    virtual std::string_view address_variable() const = 0;

    /// Whether the workers have shown where `publish` must put messages.
    virtual bool can_publish() const = 0;
    /// Why they have not, and what to do about it.
    virtual std::string why_cannot_publish() const = 0;
    /// All streams, topics or queues in which the workers wait for messages.
    virtual std::vector<std::string> inputs() const { return {}; }
    /// Returns the item that holds the message.
    virtual Item publish(const Fields& fields) = 0;

    /// Whether it knows the state of each message, even of one that a library has published.
    virtual bool tracks_deliveries() const { return false; }
    /// Whether it sends messages unasked, and gives no reply to their acknowledgements.
    virtual bool pushes() const { return false; }
    /// The process with this port has been paused for longer than the broker waits for it.
    virtual void client_paused(std::uint16_t /*port*/) {}

    /// When it will next do something about a message by itself.
    virtual std::optional<sim::WallTime> next_deadline() { return {}; }
    /// A longer step of the clock would make a client miss the broker's heartbeats.
    virtual std::optional<std::chrono::milliseconds> longest_time_step() const { return {}; }
    /// This much time has passed for the clients. Sends the heartbeats that are due, closes the
    /// connections of clients that have missed theirs, and returns the ports of those.
    virtual std::vector<std::uint16_t> pass_client_time(sim::Duration /*time*/) { return {}; }
    /// False if the server ignores `set_time` and follows the machine's clock.
    virtual bool has_own_clock() = 0;
    /// The broker's clock moves only by this call.
    virtual void set_time(sim::WallTime now) = 0;
    /// Moves the clock back. Data that expires keeps the time that it has left.
    virtual void rewind(sim::WallTime now) = 0;

    /// Remembers the data for `roll_back`.
    virtual void checkpoint() = 0;
    virtual void roll_back() = 0;
    /// Whether `roll_back` leaves the other connections undisturbed. If not, only a failover may
    /// use it.
    virtual bool can_undo() const = 0;

    /// Removes the messages in these places. Readers of the places must not notice.
    virtual void clear(const std::vector<Place>& places) = 0;
    /// Removes all data, as a restart without persistence does. No client is connected.
    virtual void clear_all() = 0;
};

}  // namespace redeliver::model
