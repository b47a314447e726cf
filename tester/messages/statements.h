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

struct WritingStatement {
    /// `INSERT`, `UPDATE`, `DELETE`, `MERGE` or `COPY`, as in the server's reply.
    std::string verb = {};
    std::string table = {};
    /// Those after SET, also in ON CONFLICT DO UPDATE. Empty if there is no SET.
    std::string columns = {};
    /// A new value builds on the old one, as in `cents = cents + 5`.
    bool adds = false;
};

/// Without the writes inside a WITH clause or a function, whose rows the server does not count.
std::vector<WritingStatement> writing_statements(std::string_view sql);
/// Those other writes, as far as the text names them: `UPDATE accounts in WITH`, `add_points()`.
std::vector<std::string> uncounted_writes(std::string_view sql);
/// The keywords, names and numbers. Each quoted text is a `'`.
std::vector<std::string> words_outside_texts(std::string_view sql);

/// Whether a text is a query for rows, and not a command of the shell.
bool is_query(std::string_view text);

}  // namespace redeliver::tester
