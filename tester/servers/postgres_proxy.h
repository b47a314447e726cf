#pragma once

#include <memory>
#include <string>

#include "model/server.h"
#include "tester/process/shell_command.h"
#include "tester/servers/database_address.h"

namespace redeliver::tester {

/// Passes the workers' statements on to their own PostgreSQL, on one connection for each of theirs.
std::unique_ptr<model::Server> postgres_proxy(DatabaseAddress database);

/// Prints the rows of a query with psql.
ShellCommand command_of_query(const std::string& query, const DatabaseAddress& database);

}  // namespace redeliver::tester
