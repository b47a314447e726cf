#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tester/world/stores/change_log.h"

namespace redeliver::tester {

/// A cell must be the same whether it comes from the binary log or from a query. So text stays in
/// its column's character set, a TIMESTAMP is in UTC, and an ENUM or a SET is its number.
struct MysqlColumn {
    enum class Kind : std::uint8_t { number, real, bits, time, json, text, bytes };

    std::string name = {};
    /// `int`, and `int(11) unsigned`.
    std::string type = {};
    std::string full_type = {};
    std::string character_set = {};
    Kind kind = Kind::bytes;
    bool is_key = false;
    bool is_generated = false;

    /// A generated column only repeats other columns, so its cell is always NULL.
    bool is_left_out() const { return is_generated && !is_key; }
    friend bool operator==(const MysqlColumn&, const MysqlColumn&) = default;
};

/// A pair of columns in a foreign key by which InnoDB changes a child's rows, without logging that.
struct MysqlCascade {
    std::size_t parent_column = 0;
    TableId child = {};
    std::size_t child_column = 0;
    bool on_delete = false;
    bool on_update = false;
};

struct MysqlTable {
    /// Calls `on_row` with each encoded row that meets the condition.
    void scan(SqlConnection& server, const std::string& condition,
              const std::function<void(const std::string&)>& on_row) const;
    /// The condition that finds an encoded row: by its key, or by all cells if there is no key.
    std::string condition_for(const std::string& row) const;
    std::string insertion_of(const std::string& row) const;
    /// The server converts the few values that redeliver cannot.
    Row decode(SqlConnection& server, const std::string& row) const;
    std::vector<std::string> key() const;

    std::string sql_name = {};
    std::vector<MysqlColumn> columns = {};
    /// The columns that AUTO_INCREMENT, a sequence or a random default fills.
    std::set<std::string> automatic = {};
    /// The table that each column of a foreign key refers to.
    std::map<std::string, TableId> parents = {};
    /// Those that start at this table.
    std::vector<MysqlCascade> cascades = {};
    /// In the order in which they fire.
    std::vector<std::string> triggers = {};
    /// MariaDB keeps its history in it.
    bool is_versioned = false;
};

/// The tables of all databases except the server's own.
struct MysqlCatalog {
    static MysqlCatalog read(SqlConnection& server);

    std::map<TableId, MysqlTable> tables = {};
    Schema schema = {};
};

/// The end of a condition on the name of a database.
inline constexpr const char* is_mysql_user_database =
    "not in ('mysql', 'sys', 'information_schema', 'performance_schema')";

std::string encode_cells(const Cells& cells);
Cells decode_cells(std::string_view row);
std::string hex_literal(std::string_view bytes);
std::string mysql_name(const TableId& table);
bool is_ascii_text(std::string_view text);

}  // namespace redeliver::tester
