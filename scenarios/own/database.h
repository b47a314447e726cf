#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/database/rows/value.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/system.h"

/// A PostgreSQL for a system of one's own, and a client that sends it SQL.
namespace redeliver {

namespace own {
class DatabaseServer;
}

/// A text, a whole number or null.
using SqlValue = model::database::Value;

/// What the server answered to a statement.
struct SqlAnswer {
    std::string error;           ///< `23505 unique_violation`; empty where all is well.
    std::uint64_t affected = 0;  ///< Rows that were inserted, selected, changed or deleted.
    std::vector<std::string> columns = {};
    std::vector<std::vector<SqlValue>> rows = {};

    bool ok() const { return error.empty(); }
    /// Of the row of this number, from 0 on.
    const SqlValue& at(std::size_t row, std::string_view column) const;
};

/// What the server answered to a batch.
struct BatchAnswer {
    std::string error;  ///< Of the statement that ended the batch; empty if all succeeded.
    /// For each statement that succeeded, the number of rows that it affected.
    std::vector<std::uint64_t> affected = {};

    bool ok() const { return error.empty(); }
};

struct DatabaseOptions {
    /// How many clients can be connected at a time. PostgreSQL's default of 100 includes three that
    /// are reserved for superusers.
    int max_connections = 97;
    /// A commit waits for the standby, so a failover loses nothing.
    bool replicates_synchronously = false;
};

class DatabaseConnection;

/// A connection of the actor that made it, one statement at a time. Copies share it.
class DatabaseClient {
public:
    explicit DatabaseClient(std::shared_ptr<DatabaseConnection> connection)
        : connection_(std::move(connection)) {}

    /// Blocks until the fate of the statement is known; `parameters` are those of $1, $2 and so on.
    /// An error of the server has *arrived*. A connection that is lost within a transaction refuses
    /// what follows up to its COMMIT or ROLLBACK, or the next BEGIN: the server has rolled back, or
    /// will.
    Outcome<SqlAnswer> query(std::string_view sql, std::initializer_list<SqlValue> parameters = {});
    /// Runs an INSERT, UPDATE or DELETE once for each group of parameters, in one request, like
    /// JDBC's executeBatch. It can wait for locks in the middle, and stops at the first error.
    /// Faults address it by its first message. Throws std::logic_error outside a transaction.
    Outcome<BatchAnswer> execute_batch(std::string_view sql, std::span<const SqlValue> parameters);

private:
    std::shared_ptr<DatabaseConnection> connection_;
};

/// The server, on a node called `postgres`. A system has one at most. What a row is about is the
/// first of its fields that is the key of a message, or else its first field.
class Database {
public:
    /// `tables` creates them: `CREATE TABLE payments (order_id text PRIMARY KEY, cents bigint)`.
    Database(System& system, std::string_view tables, const DatabaseOptions& options = {});
    ~Database();
    Database(const Database&) = delete;
    Database& operator=(const Database&) = delete;

    /// For the actor that calls this.
    DatabaseClient client(Duration timeout = std::chrono::seconds{1});

    /// All rows that are committed: for promises, not for actors.
    SqlAnswer committed(std::string_view table) const;

    own::DatabaseServer& server() { return *server_; }

private:
    std::unique_ptr<own::DatabaseServer> server_;
};

}  // namespace redeliver
