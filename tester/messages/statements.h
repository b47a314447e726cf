#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace redeliver::tester {

/// Released versions misread quoted schemas and FOR UPDATE, and stored files have their names.
enum class Naming : std::uint8_t { current, released };

/// The name of SQL statements as a step: `INSERT payments`, `SELECT users`, `COMMIT`. Of several
/// statements, one that ends a transaction counts most, then one that writes, then one that reads.
std::string statement_name(std::string_view sql, Naming naming = Naming::current);

/// Whether a text is a query for rows, and not a command of the shell.
bool is_query(std::string_view text);

}  // namespace redeliver::tester
