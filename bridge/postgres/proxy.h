#pragma once

#include <memory>
#include <string>

#include "bridge/postgres/database_address.h"
#include "bridge/system/shell_command.h"
#include "model/protocol.h"

namespace redeliver::bridge {

/// Passes the workers' statements on to their own PostgreSQL, on one connection for each of theirs.
std::unique_ptr<model::Protocol> postgres_proxy(DatabaseAddress database);

/// Prints the rows of a query with psql.
ShellCommand command_of_query(const std::string& query, const DatabaseAddress& database);

}  // namespace redeliver::bridge
