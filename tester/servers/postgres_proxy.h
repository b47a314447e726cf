#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "model/server.h"
#include "tester/process/shell_command.h"
#include "tester/servers/database_address.h"

namespace redeliver::tester {

enum class DatabaseClock : std::uint8_t {
    /// The server is the user's own.
    real,
    skipped,
    ignores_ours
};

/// Passes the workers' statements on to their own PostgreSQL, on one connection for each of theirs.
/// `before_send` sees the bytes of each request just before the server does.
std::unique_ptr<model::Server> postgres_proxy(
    DatabaseAddress database, DatabaseClock clock = DatabaseClock::real,
    std::function<void(std::string_view)> before_send = {});

/// Prints the rows of a query with psql.
ShellCommand command_of_query(const std::string& query, const DatabaseAddress& database);

}  // namespace redeliver::tester
