#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "model/server.h"
#include "tester/world/process/shell_command.h"
#include "tester/world/servers/database_address.h"
#include "tester/world/servers/postgres_reader.h"

namespace redeliver::tester {

enum class DatabaseClock : std::uint8_t {
    /// The server keeps the machine's time.
    real,
    skipped,
    ignores_ours
};

using OnPostgresRequest = std::function<void(const PostgresReader::Batch&)>;

/// Passes the workers' statements on to a private PostgreSQL, on one connection for each of theirs.
/// `before_send` sees each request just before the server does.
std::unique_ptr<model::Server> postgres_proxy(DatabaseAddress database,
                                              DatabaseClock clock = DatabaseClock::real,
                                              OnPostgresRequest before_send = {});

/// Prints the rows of a query with psql.
ShellCommand command_of_query(const std::string& query, const DatabaseAddress& database);

}  // namespace redeliver::tester
