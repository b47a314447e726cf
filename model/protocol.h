#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/table.h"

/// The requests, replies and data of a `Server`, as the trial loop of `redeliver test` sees them.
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

/// The names and values of a message's fields.
using MessageFields = std::vector<std::pair<std::string, std::string>>;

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
    /// Other names that plans and stored files may have for this step: those of released versions,
    /// and those of the steps that a batch covers.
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
    /// It asks for messages in the place where `Inbox::publish` puts them, and will not fail.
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
    /// It publishes, and the client has asked for no confirmation.
    bool is_unconfirmed = false;
    /// It delivers from a queue that is deleted when its consumer is gone.
    bool is_from_temporary_queue = false;
    /// It changes when another request takes the place of one that was not executed. A broker's
    /// push is a request that gives way to what the client sends.
    std::uint64_t identity = 0;
    /// The names of those of the server's faults that can be injected at this request.
    std::set<std::string_view> faults = {};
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
    /// In a `map`, where `text` is the field. In `calls`, the part that is compared.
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
    /// A library keeps its own state here, so it shows no effect unless the user says so.
    bool is_internal = false;
};

/// A table for each place, and one table for all places that hold a single value.
std::vector<Table> tables_of_places(const std::vector<Place>& places);

/// Words as one line of limited length, for `Request::line` and `Response::line`. A word that is
/// empty or has a blank is put in quotes.
std::string line_of_words(const std::vector<std::string>& words);

}  // namespace redeliver::model
