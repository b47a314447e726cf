#include "tester/world/stores/mysql/mysql_table.h"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/algorithm/string/predicate.hpp>

#include "tester/world/stores/byte_cursor.h"

namespace redeliver::tester {
namespace {

using ColumnKind = MysqlColumn::Kind;

constexpr const char* mysql_tables = R"(
select table_schema, table_name, table_type from information_schema.tables
where table_schema {0} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED'))";

constexpr const char* mysql_columns = R"(
select table_schema, table_name, column_name, data_type, column_type, character_set_name, column_key,
    extra like '%VIRTUAL%' or extra like '%STORED%',
    extra like '%auto_increment%'
        or convert(column_default using utf8mb4) regexp '(uuid|uuid_short|uuid_v[47]|sys_guid|nextval|random_bytes)[(]'
from information_schema.columns where table_schema {0} order by 1, 2, ordinal_position)";

constexpr const char* mysql_cascades = R"(
select k.referenced_table_schema, k.referenced_table_name, k.referenced_column_name, k.table_schema, k.table_name, k.column_name,
    delete_rule not in ('RESTRICT', 'NO ACTION'), update_rule not in ('RESTRICT', 'NO ACTION'),
    count(*) over (partition by k.table_schema, k.table_name, k.constraint_name) = 1
from information_schema.key_column_usage k join information_schema.referential_constraints r
    on (r.constraint_schema, r.table_name, r.constraint_name) = (k.table_schema, k.table_name, k.constraint_name)
where k.table_schema {0} and r.constraint_schema {0} and k.referenced_table_name is not null order by 1, 2, 3, 4, 5, 6)";

constexpr const char* mysql_triggers = R"(
select event_object_schema, event_object_table, trigger_name from information_schema.triggers
where event_object_schema {0} order by 1, 2, action_order, 3)";

constexpr const char* mysql_other_objects = R"(
select table_schema, table_name, index_name from information_schema.statistics where table_schema {0} order by 1, 2, 3;
select routine_schema, routine_name from information_schema.routines where routine_schema {0} order by 1, 2)";

ColumnKind kind_of_type(const std::string& type, bool has_character_set) {
    const auto is = [&](std::initializer_list<const char*> types) {
        return std::ranges::count(types, type) > 0;
    };
    if (is({"tinyint", "smallint", "mediumint", "int", "bigint", "decimal"}))
        return ColumnKind::number;
    if (is({"float", "double"})) return ColumnKind::real;
    if (is({"bit", "enum", "set", "year"})) return ColumnKind::bits;
    if (is({"date", "time", "datetime", "timestamp"})) return ColumnKind::time;
    if (type == "json") return ColumnKind::json;
    return has_character_set ? ColumnKind::text : ColumnKind::bytes;
}

/// MariaDB stores these as bytes, and shows them as text.
bool is_shown_as_text(const MysqlColumn& column) {
    return column.type == "uuid" || column.type.starts_with("inet");
}

/// Adding zero removes ZEROFILL, and shows all the digits of a FLOAT.
std::string expression_for(const MysqlColumn& column) {
    if (column.is_left_out()) return "null";
    const std::string name = sql_quoted(column.name, '`');
    switch (column.kind) {
    case ColumnKind::number: return name + " + 0";
    case ColumnKind::real: return name + " + 0e0";
    case ColumnKind::bits: return "cast(" + name + " as unsigned)";
    default: return is_shown_as_text(column) ? "unhex(hex(" + name + "))" : name;
    }
}

std::string literal_for(const MysqlColumn& column, const std::optional<std::string>& cell) {
    if (!cell) return "null";
    switch (column.kind) {
    case ColumnKind::time: return sql_quoted(*cell, '\'');
    case ColumnKind::json: return "cast(_utf8mb4 " + hex_literal(*cell) + " as json)";
    case ColumnKind::text: return fmt::format("_{} {}", column.character_set, hex_literal(*cell));
    case ColumnKind::bytes: return hex_literal(*cell);
    default: return *cell;
    }
}

std::string text_for_people(SqlConnection& server, const MysqlColumn& column,
                            const std::string& cell) {
    const auto converted = [&](const std::string& expression) {
        return server.value("select convert(" + expression + " using utf8mb4)");
    };
    if (column.type == "timestamp") return cell + "+00";
    if (column.type == "enum" || column.type == "set")
        return converted(fmt::format("{}({}, {}", column.type == "enum" ? "elt" : "make_set", cell,
                                     column.full_type.substr(column.type.size() + 1)));
    if (is_shown_as_text(column))
        return converted(fmt::format("cast({} as {})", hex_literal(cell), column.type));
    const bool is_utf8 = column.character_set.starts_with("utf8") ||
                         (column.character_set == "latin1" && is_ascii_text(cell));
    return column.kind != ColumnKind::text || is_utf8 ? cell : converted(literal_for(column, cell));
}

std::size_t position_of_column(const MysqlTable& table, const std::string& name) {
    std::size_t position = 0;
    while (position + 1 < table.columns.size() &&
           !boost::iequals(table.columns[position].name, name))
        ++position;
    return position;
}

}  // namespace

std::string encode_cells(const Cells& cells) {
    std::string row;
    for (const auto& cell : cells) {
        row += sim::little_endian_bytes(cell ? cell->size() + 1 : 0, 4);
        if (cell) row += *cell;
    }
    return row;
}

Cells decode_cells(std::string_view row) {
    Cells cells;
    for (ByteCursor cursor{row}; !cursor.rest.empty();) {
        cells.emplace_back();
        if (const std::size_t size = cursor.little(4); size > 0)
            cells.back() = cursor.take(size - 1);
    }
    return cells;
}

std::string hex_literal(std::string_view bytes) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string literal = "x'";
    for (const char c : bytes) {
        const auto byte = static_cast<unsigned char>(c);
        literal += {digits[byte / 16U], digits[byte % 16U]};
    }
    return literal + "'";
}

std::string mysql_name(const TableId& table) {
    return sql_quoted(table.database, '`') +
           (table.name.empty() ? "" : "." + sql_quoted(table.name, '`'));
}

bool is_ascii_text(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

void MysqlTable::scan(SqlConnection& server, const std::string& condition,
                      const std::function<void(const std::string&)>& on_row) const {
    std::vector<std::string> expressions(columns.size());
    std::ranges::transform(columns, expressions.begin(), expression_for);
    server.for_each(fmt::format("select {} from {} where {}", fmt::join(expressions, ", "),
                                sql_name, condition),
                    [&](Cells& cells) {
                        for (std::size_t i = 0; i < cells.size(); ++i)
                            if (cells[i] && columns[i].kind == ColumnKind::real)
                                cells[i] = fmt::to_string(std::strtod(cells[i]->c_str(), nullptr));
                        on_row(encode_cells(cells));
                    });
}

std::vector<std::string> MysqlTable::key() const {
    std::vector<std::string> names;
    for (const MysqlColumn& column : columns)
        if (column.is_key) names.push_back(column.name);
    return names;
}

std::string MysqlTable::condition_for(const std::string& row) const {
    const Cells cells = decode_cells(row);
    const bool has_key = std::ranges::any_of(columns, &MysqlColumn::is_key);
    std::string condition = "true";
    for (std::size_t i = 0; i < std::min(cells.size(), columns.size()); ++i) {
        const MysqlColumn& column = columns[i];
        if (has_key ? !column.is_key : column.is_generated) continue;
        const std::string name = sql_quoted(column.name, '`');
        condition += fmt::format(" and {} <=> {}",
                                 column.kind == ColumnKind::real ? expression_for(column) : name,
                                 literal_for(column, cells[i]));
        // A collation may take different texts for equal.
        if (!has_key && cells[i] && column.kind == ColumnKind::text)
            condition += fmt::format(" and cast({} as binary) = {}", name, hex_literal(*cells[i]));
    }
    return condition;
}

std::string MysqlTable::insertion_of(const std::string& row) const {
    const Cells cells = decode_cells(row);
    std::vector<std::string> assignments;
    for (std::size_t i = 0; i < std::min(cells.size(), columns.size()); ++i)
        if (!columns[i].is_generated)
            assignments.push_back(sql_quoted(columns[i].name, '`') + " = " +
                                  literal_for(columns[i], cells[i]));
    return fmt::format("insert into {} set {}", sql_name, fmt::join(assignments, ", "));
}

Row MysqlTable::decode(SqlConnection& server, const std::string& row) const {
    const Cells cells = decode_cells(row);
    Row decoded;
    for (std::size_t i = 0; i < std::min(cells.size(), columns.size()); ++i)
        if (!columns[i].is_left_out())
            add_cell(decoded, columns[i].name,
                     cells[i] ? text_for_people(server, columns[i], *cells[i]) : "NULL");
    return decoded;
}

MysqlCatalog MysqlCatalog::read(SqlConnection& server) {
    MysqlCatalog catalog;
    const auto ask = [&](const char* query) {
        return server.ask(fmt::format(fmt::runtime(query), is_mysql_user_database));
    };
    const auto definitions = [&](const char* query) {
        std::vector<Cells> rows = ask(query);
        for (const Cells& row : rows) catalog.schema.definitions += encode_cells(row);
        return rows;
    };
    const auto table_at = [&](const Cells& row, std::size_t at) {
        const auto found = catalog.tables.find({*row[at], *row[at + 1]});
        return found == catalog.tables.end() ? nullptr : &found->second;
    };
    for (const Cells& row :
         ask("select schema_name from information_schema.schemata where schema_name {0}"))
        catalog.schema.tables.insert({*row[0]});
    for (const Cells& row : ask(mysql_tables)) {
        const TableId id = {*row[0], *row[1]};
        catalog.schema.tables.insert(id);
        catalog.tables[id] = {.sql_name = mysql_name(id), .is_versioned = row[2] != "BASE TABLE"};
    }
    for (const Cells& row : definitions(mysql_columns))
        if (MysqlTable* const table = table_at(row, 0)) {
            if (row[8] == "1") table->automatic.insert(*row[2]);
            table->columns.push_back({*row[2], *row[3], *row[4], row[5].value_or(""),
                                      kind_of_type(*row[3], row[5].has_value()), row[6] == "PRI",
                                      row[7] == "1"});
        }
    for (const Cells& row : definitions(mysql_cascades)) {
        MysqlTable* const parent = table_at(row, 0);
        MysqlTable* const child = table_at(row, 3);
        // A key of one column says more about that column than a longer key does.
        if (child != nullptr && (row[8] == "1" || !child->parents.contains(*row[5])))
            child->parents[*row[5]] = {*row[0], *row[1]};
        if (parent != nullptr && child != nullptr && (row[6] == "1" || row[7] == "1"))
            parent->cascades.push_back({position_of_column(*parent, *row[2]),
                                        {*row[3], *row[4]},
                                        position_of_column(*child, *row[5]),
                                        row[6] == "1",
                                        row[7] == "1"});
    }
    for (const Cells& row : definitions(mysql_triggers))
        if (MysqlTable* const table = table_at(row, 0)) table->triggers.push_back(*row[2]);
    definitions(mysql_other_objects);
    return catalog;
}

}  // namespace redeliver::tester
