#pragma once

#include <optional>
#include <string>
#include <string_view>

/// The admin commands that PostgreSQL takes in a sim::Order.
namespace redeliver::model::database_orders {

/// Stands for all tables.
inline constexpr std::string_view anything = "*";

/// Another client, such as a migration, locks every row of the table and commits when the order is
/// over.
std::string hold_locks(std::string_view table);
/// The table in such words; nothing if they are other words.
std::optional<std::string_view> locked_table_in(std::string_view words);

/// Another client opens every connection that is left. Open connections stay open.
inline constexpr std::string_view take_connections = "take all connections";

}  // namespace redeliver::model::database_orders
