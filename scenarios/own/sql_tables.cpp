// Parses CREATE TABLE and CREATE INDEX statements into a schema. See sql.h.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <stdexcept>

#include "scenarios/json/printable.h"
#include "scenarios/own/sql.h"
#include "scenarios/own/sql_terms.h"
#include "scenarios/own/sql_words.h"
#include "sim/ensure.h"

namespace redeliver::own {

namespace database = model::database;

namespace {

struct SqlType {
    std::string_view name;
    database::Type type;
    bool is_instant = false;
    std::optional<std::int64_t> most = {};
};

constexpr std::array<SqlType, 13> sql_types = {
    {{"bigint", database::Type::integer},
     {"integer", database::Type::integer, false, 0x7fff'ffff},
     {"int", database::Type::integer, false, 0x7fff'ffff},
     {"smallint", database::Type::integer, false, 0x7fff},
     {"boolean", database::Type::integer},
     {"timestamptz", database::Type::integer, true},
     {"timestamp", database::Type::integer, true},
     {"text", database::Type::text},
     {"varchar", database::Type::text},
     {"char", database::Type::text},
     {"uuid", database::Type::text},
     {"json", database::Type::text},
     {"jsonb", database::Type::text}}};

/// Parses a series of CREATE TABLE and CREATE INDEX statements.
class TablesReader {
public:
    explicit TablesReader(std::string_view sql) : words_(sql) {}

    Tables read() {
        do {
            if (words_.next().kind == SqlWords::Kind::end) break;
            words_.expect("create");
            if (words_.skip("table")) {
                read_table();
            } else {
                read_index();
            }
        } while (words_.skip(";"));
        if (words_.next().kind != SqlWords::Kind::end) words_.refuse("';' or the end");
        return std::move(tables_);
    }

private:
    database::Table& table() { return tables_.schema.tables.back(); }

    void read_table() {
        words_.skip({"if", "not", "exists"});
        tables_.schema.tables.push_back(
            {.name = words_.name("the name of a table"), .columns = {}});
        tables_.traits.emplace_back();
        words_.expect("(");
        do {
            if (words_.skip("constraint")) {
                const std::string name = words_.name("the name of a constraint");
                if (!read_key(name)) words_.refuse("PRIMARY KEY or UNIQUE");
            } else if (!read_key({})) {
                read_column();
            }
        } while (words_.skip(","));
        words_.expect(")");
    }

    void read_column() {
        database::Column column{.name = words_.name("the name of a column"),
                                .type = database::Type::integer,
                                .nullable = database::Nullable::yes};
        const SqlWords::Word found = words_.take();
        const auto type = std::ranges::find(sql_types, found.text, &SqlType::name);
        if (found.kind != SqlWords::Kind::word || type == sql_types.end())
            words_.refuse(found,
                          "bigint, integer, boolean, timestamptz, text, varchar, uuid or jsonb");
        column.type = type->type;
        std::optional<std::int64_t> most = type->most;
        std::uint32_t resolution = 1;
        if (words_.skip("(")) {
            const database::Column letters{.name = "a length", .type = database::Type::integer};
            const std::int64_t size = fitting(words_.take().text, letters).integer();
            // For a time, this is the number of digits after the second, and no limit.
            constexpr std::int64_t most_digits = 6;
            for (std::int64_t digits = size; type->is_instant && digits < most_digits; ++digits)
                resolution *= 10;
            if (!type->is_instant) most = size;
            words_.expect(")");
        }
        words_.skip({"with", "time", "zone"});
        table().columns.push_back(std::move(column));
        tables_.traits.back().push_back(
            {.usual = {}, .is_instant = type->is_instant, .most = most, .resolution = resolution});
        while (read_column_constraint()) {}
    }

    bool read_column_constraint() {
        using Kind = database::UniqueKey::Kind;
        database::Column& column = table().columns.back();
        const database::ColumnId id{static_cast<std::uint8_t>(table().columns.size() - 1)};
        if (words_.skip({"not", "null"})) {
            column.nullable = database::Nullable::no;
        } else if (words_.skip({"primary", "key"})) {
            add_key({}, {id}, Kind::primary);
        } else if (words_.skip("unique")) {
            add_key({}, {id}, Kind::unique);
        } else if (words_.skip("default")) {
            tables_.traits.back().back().usual = read_default(column);
        } else {
            return words_.skip("null");
        }
        return true;
    }

    database::Term read_default(const database::Column& column) {
        if (skip_now(words_, column)) return database::now();
        const SqlWords::Word found = words_.take();
        if (found.kind == SqlWords::Kind::text || found.kind == SqlWords::Kind::number)
            return fitting(found.text, column);
        if (found.text == "true" || found.text == "false") return boolean_for(found.text, column);
        if (found.text == "null") return nullptr;
        words_.refuse(found, "now(), a number or a text");
    }

    /// Parses a table constraint, `PRIMARY KEY (…)` or `UNIQUE (…)`. False if none comes next.
    bool read_key(const std::string& name) {
        using Kind = database::UniqueKey::Kind;
        if (words_.skip({"primary", "key"})) {
            add_key(name, read_columns(table()), Kind::primary);
        } else if (words_.skip("unique")) {
            add_key(name, read_columns(table()), Kind::unique);
        } else {
            return false;
        }
        return true;
    }

    std::vector<database::ColumnId> read_columns(const database::Table& of) {
        std::vector<database::ColumnId> columns;
        words_.expect("(");
        do {
            const SqlWords::Word found = words_.next();
            const auto column = of.find_column(words_.name("the name of a column"));
            if (!column) words_.refuse(found, fmt::format("a column of {}", of.name));
            columns.push_back(*column);
        } while (words_.skip(","));
        words_.expect(")");
        return columns;
    }

    void add_key(std::string name, std::vector<database::ColumnId> columns,
                 database::UniqueKey::Kind kind) {
        const bool is_primary = kind == database::UniqueKey::Kind::primary;
        if (name.empty()) {  // Generate the name that PostgreSQL would.
            name = table().name;
            if (!is_primary)
                for (const database::ColumnId column : columns)
                    name += "_" + table().columns[index(column)].name;
            name += is_primary ? "_pkey" : "_key";
        }
        if (is_primary)
            for (const database::ColumnId column : columns)
                table().columns[index(column)].nullable = database::Nullable::no;
        table().unique_keys.push_back({std::move(name), std::move(columns), kind});
    }

    void read_index() {
        const bool is_unique = words_.skip("unique");
        words_.expect("index");
        words_.skip({"if", "not", "exists"});
        std::string name = words_.name("the name of an index");
        words_.expect("on");
        const SqlWords::Word found = words_.next();
        const auto id = tables_.schema.find_table(words_.name("the name of a table"));
        if (!id) words_.refuse(found, "a table that was created before");
        database::Table& of = tables_.schema.tables[index(*id)];
        std::vector<database::ColumnId> columns = read_columns(of);
        if (is_unique) {
            of.unique_keys.push_back({std::move(name), std::move(columns)});
        } else {
            of.indexes.push_back({std::move(name), std::move(columns)});
        }
    }

    SqlWords words_;
    Tables tables_;
};

}  // namespace

Tables read_tables(std::string_view sql) {
    Tables tables = TablesReader(sql).read();
    if (tables.schema.tables.empty())
        throw std::logic_error("SQL: a database needs a table: CREATE TABLE …");
    try {
        ensure_valid(tables.schema);
    } catch (const sim::HarnessError& error) {
        throw std::logic_error(fmt::format("SQL: these tables cannot be: {}", error.what()));
    }
    return tables;
}

database::Value fitting(const database::Value& value, const database::Column& column) {
    if (value.is_null()) return value;
    if (column.type == database::Type::text)
        return value.is_text() ? value : database::Value(std::to_string(value.integer()));
    if (value.is_integer()) return value;
    const std::string_view text = value.text();
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size())
        throw std::logic_error(fmt::format("SQL: found '{}' for {}, which holds whole numbers",
                                           scenarios::printable(text, 60), column.name));
    return number;
}

}  // namespace redeliver::own
