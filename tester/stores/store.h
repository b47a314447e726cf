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
#include "tester/history/rows.h"
#include "tester/process/child.h"
#include "tester/process/shell_command.h"

namespace redeliver::tester {

/// A larger database is refused, because every trial reads all of it.
inline constexpr std::size_t most_store_bytes = std::size_t{32} << 20U;

/// The rows of a table, in the store's own encoding and in any order.
struct StoredTable {
    std::vector<std::string> columns = {};
    std::multiset<std::string> rows = {};
    friend bool operator==(const StoredTable&, const StoredTable&) = default;
};
using Contents = std::map<std::string, StoredTable>;

/// A private copy of a database. It starts empty, and is removed with this object. The original is
/// only ever read. Every member may throw NotTestable.
class Store {
public:
    virtual ~Store() = default;

    /// The user's database, in a form for `load`.
    virtual std::string dump_original() = 0;
    virtual std::string dump() = 0;
    /// No client is connected.
    virtual void load(const std::string& dump) = 0;
    /// As `load`, but sequences go on counting, as they do after `restore`.
    virtual void reload(const std::string& dump) { load(dump); }

    virtual Contents read() = 0;
    virtual Row row_of(const StoredTable& table, const std::string& stored) const = 0;
    /// Rolls back the transactions that can outlive their client, before the next trial meets them.
    virtual void drop_leftovers() {}
    /// Replaces the rows of these tables while clients stay connected. Sequences go on counting, so
    /// that generated ids differ between baselines. Returns false if only `reload` can do it.
    virtual bool restore(const Contents& tables) = 0;

    /// Its clock shows this time from now on, or the machine's if there is none.
    virtual void set_time(std::optional<std::chrono::system_clock::time_point> /*now*/) {}

    /// What workers connect to. Null if they open the store as a file.
    virtual std::unique_ptr<model::Server> server() = 0;
    /// How the copy differs from the original, and what it has refused to do.
    virtual std::vector<std::string> notes() const { return {}; }
    virtual std::set<std::string> refusals() const { return {}; }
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
};

std::unique_ptr<Store> postgres_store(const std::string& url, const StoreContext& context);
std::unique_ptr<Store> mysql_store(const std::string& url, const StoreContext& context);
std::unique_ptr<Store> mongodb_store(const std::string& url, const StoreContext& context);
std::unique_ptr<Store> sqlite_store(const std::string& path, const StoreContext& context);

}  // namespace redeliver::tester
