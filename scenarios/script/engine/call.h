#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "scenarios/own/database.h"
#include "scenarios/own/sql.h"

/// Simulates a design that is written in JavaScript. docs/guides/script.md describes what a script
/// can say.
namespace redeliver::script {

/// What prelude.js asks of the simulator.
enum class Verb : std::uint8_t {
    // The script gets a promise for these.
    query,
    redis,
    redis_batch,
    atomic,
    publish,
    http,
    work,
    ack,
    nack,
    extend,
    sleep,
    timer,
    // These are answered at once.
    now,
    uuid,
    random,
    about,
    note,
    visit,    ///< Only marks its site as reached.
    cancel,   ///< Ends a timer.
    release,  ///< Returns a database connection to the pool.
    finish,   ///< A handler's function has ended.
    crash,    ///< An error was not caught.
    state,    ///< Reads one part of a promise's state.
    refuse    ///< The script is bad input.
};

inline constexpr auto verb_names = std::to_array<const char*>(
    {"query", "redis",  "redis_batch", "atomic",  "publish", "http",  "work",   "ack",
     "nack",  "extend", "sleep",       "timer",   "now",     "uuid",  "random", "about",
     "note",  "visit",  "cancel",      "release", "finish",  "crash", "state",  "refuse"});
static_assert(verb_names.size() == static_cast<std::size_t>(Verb::refuse) + 1);

/// An index in Program::sites. Site 0 stands for a call that no line of the script has made.
using SiteIndex = std::uint32_t;

struct Call {
    Verb verb = Verb::visit;
    SiteIndex site = 0;
    /// `null` and `undefined` are absent, and all other values are converted to text.
    std::vector<std::optional<std::string>> arguments = {};
    /// Identifies the promise that Interpreter::settle must settle.
    std::uint32_t ticket = 0;

    /// Empty if the argument is absent.
    const std::string& text(std::size_t index) const {
        static const std::string none;
        return index < arguments.size() && arguments[index] ? *arguments[index] : none;
    }
};

/// The error of a failed call.
struct Failure {
    enum class Kind : std::uint8_t { refused, no_answer, error } kind = Kind::error;
    std::string message;
    std::string code = {};
    std::string constraint = {};
};

/// The failure of a request to `server` that got no reply.
inline Failure failure_of(sim::Fate fate, std::string_view server) {
    if (fate == sim::Fate::refused)
        return {Failure::Kind::refused, "no connection to " + std::string(server)};
    return {Failure::Kind::no_answer, "no answer from " + std::string(server)};
}

struct JsonText {
    std::string text;
};
/// A Redis reply in RESP2.
struct RespBytes {
    std::string bytes;
};
/// Becomes a result of node-postgres.
struct SqlResult {
    SqlAnswer answer;
    std::shared_ptr<const own::QueryForm> form;
    std::string_view command;
    /// node-postgres returns a `bigint` as a string, but a promise's state has numbers.
    bool has_bigints_as_numbers = false;
};

using Reply =
    std::variant<std::monostate, double, std::string, JsonText, RespBytes, SqlResult, Failure>;

/// Serves the calls of a script. Its methods run inside the interpreter, so they must not block and
/// must not enter an interpreter.
class Host {
public:
    virtual ~Host() = default;
    virtual Reply answer(const Call& call) = 0;
    /// Takes a call whose promise is settled later.
    virtual void begin(Call call) = 0;
};

}  // namespace redeliver::script
