#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/server.h"
#include "tester/evidence/write.h"
#include "tester/world/process/child.h"
#include "tester/world/process/shell_command.h"

namespace redeliver::tester {

/// A private copy of a database. It starts empty, and is removed with this object. The original is
/// only ever read. Every member may throw NotTestable.
///
/// An undo must cancel the trial's writes exactly, or the store loads its dump. Test a new type or
/// statement in tests/tester/store_writes_test.cpp.
class Store {
public:
    virtual ~Store() = default;

    /// The user's database, in a form for `load`.
    virtual std::string dump_original() = 0;
    virtual std::string dump() = 0;
    /// No client is connected.
    virtual void load(const std::string& dump) = 0;

    /// The services have started. `undo` comes back to this data, and `reset` to that of the first
    /// call.
    virtual void begin() = 0;
    /// The committed writes since the last call of this, `begin`, `undo` or `reset`, in order.
    virtual std::vector<Write> take_writes() = 0;
    /// Goes back to the last `begin` while clients stay connected. Sequences go on counting. False
    /// if only `reset` can.
    virtual bool undo() = 0;
    /// Why the last `undo` has failed although it should have worked. Empty if it has met a known
    /// limit: the application has changed the schema, or still holds a lock.
    virtual std::string undo_failure() const { return {}; }
    /// Advances each sequence that trials have used by another amount, so that the keys of two
    /// tables are not equal by chance. Each call advances them by the same amounts.
    virtual void spread_keys() {}
    /// No client is connected. Does nothing before the first `begin`. Falls back to loading the
    /// dump (the seed).
    virtual void reset(const std::string& dump) = 0;
    /// Whether each write is reported by itself and `take_writes` is cheap. Otherwise it compares
    /// the data with that of its last call.
    virtual bool has_write_log() const = 0;
    /// Runs a user's query (--check) read-only in the copy, and returns a line for each row.
    /// Nothing if the store has no SQL. Throws NotTestable with the server's error.
    virtual std::optional<std::vector<std::string>> select(const std::string& query) = 0;

    /// Its clock shows this time from now on, or the machine's if there is none.
    virtual void set_time(std::optional<std::chrono::system_clock::time_point> /*now*/) {}

    /// What workers connect to. Null if they open the store as a file.
    virtual std::unique_ptr<model::Server> server() = 0;
    /// How the copy differs from the original, and what it has refused to do.
    virtual std::vector<std::string> notes() const { return {}; }
    virtual std::set<std::string> refusals() const { return {}; }
    /// What the application has used that the copy cannot test. Each is a noun phrase for the
    /// result.
    virtual std::set<std::string> untested() const { return {}; }
    /// Points a command of the user's, which may be a query, at the copy.
    virtual ShellCommand directed(ShellCommand command) const { return command; }
};

/// The value of an option that asks for a new database in place of a copy.
inline constexpr std::string_view empty_store = "empty";

class Sandbox;
using Attend = std::function<void()>;

struct StoreContext {
    /// Called while a server starts or answers.
    Attend attend;
    /// Null with --no-isolation.
    Sandbox* sandbox = nullptr;
    /// The application's commands and variables, which may show how it connects.
    std::vector<std::string> settings = {};
    /// False for a single worker. Its copy keeps what trials write, so it keeps the machine's
    /// clock too, which never goes back.
    bool is_restored = true;
};

std::unique_ptr<Store> postgres_store(const std::string& url, const StoreContext& context);
std::unique_ptr<Store> mysql_store(const std::string& url, const StoreContext& context);
std::unique_ptr<Store> mongodb_store(const std::string& url, const StoreContext& context);
std::unique_ptr<Store> sqlite_store(const std::string& path, const StoreContext& context);

}  // namespace redeliver::tester
