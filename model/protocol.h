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

/// The limit on a client's input that the server has not processed yet. Some servers derive their
/// size limits for requests and replies from it.
inline constexpr std::size_t max_input_bytes = std::size_t{64} << 20U;

/// A client did something that the server cannot handle, so `redeliver test` must stop. The text
/// continues a sentence that starts with the client's name, and says what to do: "connects to Redis
/// with TLS: use redis://".
class ProtocolViolation : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// The names and values of a message's fields.
using MessageFields = std::vector<std::pair<std::string, std::string>>;

/// What a request does to a server's data, as far as the reader of its protocol can tell. A reader
/// lists the requests that only read. Any other request must be treated like a write.
enum class Access : std::uint8_t {
    /// The request may write, as a call of a stored function may.
    unknown,
    reads,
    writes,
    /// The request makes the earlier writes of its transaction last.
    commits
};

/// The access of a request with this method.
inline Access access_of_http(std::string_view method) {
    return method == "GET" || method == "HEAD" || method == "OPTIONS" ? Access::reads
                                                                      : Access::writes;
}

/// Describes the next request of a connection, as the server would treat it in its current state.
struct Request {
    enum class Role : std::uint8_t {
        setup,    ///< Never counts as a step of a trial. An example is the setup of a connection.
        waiting,  ///< Must wait, as a blocking read with nothing to return does.
        empty_poll,  ///< A poll for messages that will find none.
        ordinary
    };
    enum class Meaning : std::uint8_t { none, reads, claims, settles, lists_pending };

    Role role = Role::ordinary;
    Meaning meaning = Meaning::none;
    /// The request's name as a step in tables, case files and --accept files: `XACK`, `POST
    /// /charges`.
    std::string name = {};
    /// For a batch: the names of its parts. Fault plans, cases and --accept files may use each of
    /// them for this step.
    std::vector<std::string> batch_names = {};
    /// What the request acts on, such as the key of a Redis command. It may be empty.
    std::string target = {};
    /// The words that identify the kind of request, such as a command name or an SQL text. The
    /// trial loop ignores numbers and ids in them.
    std::vector<std::string> shape = {};
    /// The strings in the request that may contain the key of a test message, such as `o-1`.
    std::vector<std::string> texts = {};
    /// The `Item::id` of each message that the request will deliver or settle, if the server knows.
    std::vector<std::string> item_ids = {};
    /// How long a waiting request blocks. Without a value, it blocks forever.
    std::optional<std::chrono::milliseconds> timeout = {};
    /// How long a message must have been idle before this request claims it.
    std::optional<std::chrono::milliseconds> idle_threshold = {};
    /// The request reads from the stream, topic or queue to which `Inbox::publish` publishes, and
    /// is not expected to fail.
    bool reads_published = false;
    /// The request makes the worker a consumer, or a member of a consumer group.
    bool joins_group = false;
    /// The request publishes messages, for example by appending records to a topic.
    bool produces = false;
    /// The request belongs to the same transaction as the connection's previous request.
    bool continues_transaction = false;
    /// The request runs a server-side script, such as Redis's EVAL, so it may touch data that it
    /// does not name.
    bool is_script = false;
    /// The client does not wait for a reply, so delaying the request does not block the client.
    bool is_unanswered = false;
    /// The request publishes a message, and the client has not asked for a confirmation.
    bool is_unconfirmed = false;
    /// The request delivers from a queue that is deleted when its consumer is gone.
    bool is_from_temporary_queue = false;
    Access access = Access::unknown;
    /// The request locks existing rows until its transaction ends.
    bool locks_rows = false;
    /// Changes when another request replaces one that was not executed yet. For example, a broker's
    /// pending push counts as a request, and a command from the client replaces it.
    std::uint64_t identity = 0;
    /// The names of the server's own faults that can be injected at this request.
    std::set<std::string_view> faults = {};
    /// The request and its arguments as a readable line. Reports show `texts` if this is empty.
    std::string line = {};
};

struct Response {
    std::string bytes = {};
    /// The strings in the reply that may contain the key of a test message, such as `o-1`.
    std::vector<std::string> texts = {};
    /// Used to compare replies: it is equal for two replies with the same meaning, even if their
    /// framing or date differs.
    std::string content = {};
    bool changed_data = false;
    /// The server closes the connection after these bytes.
    bool closes = false;
    /// A stub has made up this reply, because the user has given none for the request.
    bool is_default = false;
    /// The reply as a readable line. Reports show `texts` if this is empty.
    std::string line = {};
};

/// One entry of a `Place`, such as a message in a queue or a field of a hash.
struct Item {
    /// The delivery state. It is `untracked` unless the server itself tracks deliveries to workers.
    enum class State : std::uint8_t { untracked, unread, delivered, settled };

    std::string text = {};
    /// In a hash (`Place::Kind::map`), the value of the field that `text` names. For a recorded
    /// call (`Place::Kind::calls`), the data by which calls are compared.
    std::string value = {};
    /// An id that is unique in the server. Empty if the server gives the item no id.
    std::string id = {};
    /// The id as clients write it. Items of different streams or topics may share it.
    std::string short_id = {};
    State state = State::untracked;
    std::string consumer = {};
    std::uint32_t deliveries = 0;
    /// For an HTTP call or a mail, its position among all that the server has recorded, so that
    /// they can be sorted.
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
    /// The database number, which distinguishes places that have the same name.
    std::uint32_t database = 0;
    std::optional<std::chrono::milliseconds> expires_in = {};
    std::vector<Item> items = {};
    /// A client library keeps its own state in this place. Changes to it do not count as effects of
    /// a message, unless the user says so.
    bool is_internal = false;
};

/// Returns a report table for each `Place`. All keys that hold a single value share one table.
std::vector<Table> tables_of_places(const std::vector<Place>& places);

/// Joins words into one line of limited length, for `Request::line` and `Response::line`. A word
/// that is empty or contains a space is put in quotes.
std::string line_of_words(const std::vector<std::string>& words);

}  // namespace redeliver::model
