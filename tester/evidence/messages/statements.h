#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/protocol.h"

namespace redeliver::tester {

/// The name of SQL statements as a step: `INSERT payments`, `SELECT users`, `COMMIT`. Of several
/// statements, one that ends a transaction counts most, then one that writes, then one that reads.
std::string statement_name(std::string_view sql);
/// The columns that the first write sets or inserts, or else those that the WHERE clause compares.
std::vector<std::string> statement_columns(std::string_view sql);

/// Of several statements, one that commits counts most, then one that is unknown, then a write. A
/// query is `unknown` if it calls any function other than the common ones that only compute.
model::Access statement_access(std::string_view sql);
/// Whether a statement updates, deletes or locks rows that exist.
bool locks_rows(std::string_view sql);

/// The keywords, names and numbers. Each quoted text is a `'`.
std::vector<std::string> words_outside_texts(std::string_view sql);

/// Whether a text is a query for rows, and not a command of the shell.
bool is_query(std::string_view text);

}  // namespace redeliver::tester
