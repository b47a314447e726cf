#pragma once

#include <optional>
#include <string>
#include <string_view>

/// The admin commands that the simulated PostgreSQL accepts as the text of a sim::Order.
namespace redeliver::model::database_orders {

/// The table name that means all tables.
inline constexpr std::string_view anything = "*";

/// Returns the admin command with which another client, such as a migration, locks every row of the
/// table. That client commits when the command's duration is over.
std::string hold_locks(std::string_view table);
/// Returns the table name from a `hold_locks` command, or nothing if `words` is another command.
std::optional<std::string_view> locked_table_in(std::string_view words);

/// The admin command with which another client takes all free connections. Connections that are
/// already open stay open.
inline constexpr std::string_view take_connections = "take all connections";

}  // namespace redeliver::model::database_orders
