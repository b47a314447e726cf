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

/// A simulated PostgreSQL server for a redeliver::System, and a client that sends it SQL.
namespace redeliver {

namespace own {
class DatabaseServer;
enum class SqlClient : std::uint8_t;
struct SentQuery;
}  // namespace own

/// A text, a whole number or null.
using SqlValue = model::database::Value;

/// What the server answered to a statement.
struct SqlAnswer {
    std::string error;           ///< Such as `23505 unique_violation`. Empty on success.
    std::uint64_t affected = 0;  ///< Rows that were inserted, selected, changed or deleted.
    std::vector<std::string> columns = {};
    std::vector<std::vector<SqlValue>> rows = {};
    std::string constraint = {};  ///< The name of the unique key or the check that was violated.

    bool ok() const { return error.empty(); }
    /// The value of `column` in a result row. Rows are numbered from 0.
    const SqlValue& at(std::size_t row, std::string_view column) const;
};

/// What the server answered to a batch.
struct BatchAnswer {
    std::string error;  ///< The error that stopped the batch. Empty if all statements succeeded.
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

/// A connection from one actor to the database. It runs one statement at a time. Copies of a client
/// share the connection.
class DatabaseClient {
public:
    explicit DatabaseClient(std::shared_ptr<DatabaseConnection> connection)
        : connection_(std::move(connection)) {}

    /// Runs one statement. `parameters` are the values of $1, $2 and so on. Blocks until the reply
    /// arrives, or the request is refused or lost. An SQL error is a reply too, so check both
    /// `arrived()` and `ok()`.
    ///
    /// If the connection is lost inside a transaction, the server rolls it back. The client then
    /// refuses all statements up to and including the COMMIT or ROLLBACK, or until the next BEGIN.
    Outcome<SqlAnswer> query(std::string_view sql, std::initializer_list<SqlValue> parameters = {});
    /// For a script: like `query`, for a statement that `DatabaseServer::sql` has parsed. Faults
    /// and timelines take the request to be about `subject`, and a new row belongs to `owner`.
    Outcome<SqlAnswer> query(const own::SentQuery& sent, MessageId subject, MessageId owner);
    /// Runs an INSERT, UPDATE or DELETE once for each group of parameters, in one request, like
    /// JDBC's executeBatch. The batch can wait for locks in the middle, and stops at the first
    /// error. Faults refer to the request by the first message whose name is among its values.
    /// Throws std::logic_error outside a transaction.
    Outcome<BatchAnswer> execute_batch(std::string_view sql, std::span<const SqlValue> parameters);

private:
    std::shared_ptr<DatabaseConnection> connection_;
};

/// The database server, on a node called `postgres`. A system can have only one.
///
/// Promises attribute a row to the first message whose name appears as one of the row's values. If
/// no value names a message, they attribute the row to its first value.
class Database {
public:
    /// `tables` is the schema: `CREATE TABLE payments (order_id text PRIMARY KEY, cents bigint)`.
    Database(System& system, std::string_view tables, const DatabaseOptions& options = {});
    Database(System& system, std::string_view tables, const DatabaseOptions& options,
             own::SqlClient client);
    ~Database();
    Database(const Database&) = delete;
    Database& operator=(const Database&) = delete;

    /// Creates a client for the calling actor.
    DatabaseClient client(Duration timeout = std::chrono::seconds{1});

    /// Reads all committed rows directly, without a simulated request. Use it in promises, not in
    /// actors.
    SqlAnswer committed(std::string_view table) const;

    own::DatabaseServer& server() { return *server_; }

private:
    std::unique_ptr<own::DatabaseServer> server_;
};

}  // namespace redeliver
