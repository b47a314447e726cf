// Parses the statements that define a schema. See sql.h.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>

#include "scenarios/own/sql.h"
#include "scenarios/own/sql_expressions.h"
#include "sim/ensure.h"

namespace redeliver::own {

namespace database = model::database;

namespace {

void find_columns(const database::Expression& expression, std::set<std::uint32_t>& columns) {
    if (expression.op == database::Expression::Op::column) columns.insert(expression.index);
    for (const database::Expression& operand : expression.operands) find_columns(operand, columns);
}

/// Parses a series of CREATE TABLE, CREATE INDEX and INSERT statements.
class TablesReader final : private SqlExpressionReader {
public:
    TablesReader(Tables& result, std::string_view sql)
        : SqlExpressionReader(result, sql, 0), result_(result), sql_(sql) {}

    void read() {
        do {
            if (words.next().kind == SqlWords::Kind::end) break;
            if (words.is_next("insert")) {
                const std::size_t begin = words.next().begin;
                while (words.next().kind != SqlWords::Kind::end && !words.is_next(";"))
                    words.take();
                result_.first_rows.emplace_back(sql_.substr(begin, words.next().begin - begin));
            } else if (words.skip({"create", "table"})) {
                read_table();
            } else {
                words.expect("create");
                read_index();
            }
        } while (words.skip(";"));
        if (words.next().kind != SqlWords::Kind::end) words.refuse("';' or the end");
    }

private:
    database::Table& table() { return result_.schema.tables.back(); }

    void read_table() {
        words.skip({"if", "not", "exists"});
        result_.schema.tables.push_back({.name = words.name("the name of a table"), .columns = {}});
        result_.traits.emplace_back();
        result_.checks.emplace_back();
        words.expect("(");
        do {
            const std::string name = read_constraint_name();
            if (read_key(name) || skip_check(name)) continue;
            if (!name.empty() || words.is_next("foreign"))
                words.refuse("PRIMARY KEY, UNIQUE or CHECK");
            read_column_definition();
        } while (words.skip(","));
        if (!words.skip(")"))
            words.refuse("NOT NULL, PRIMARY KEY, UNIQUE, DEFAULT, CHECK, ',' or ')'");
        read_checks();
        if (result_.client == SqlClient::script)
            table().columns.push_back(
                {.name = "(message)", .nullable = database::Nullable::yes, .is_hidden = true});
    }

    std::string read_constraint_name() {
        return words.skip("constraint") ? words.name("the name of a constraint") : std::string();
    }

    void read_column_definition() {
        database::Column column{.name = words.name("the name of a column"),
                                .nullable = database::Nullable::yes};
        const SqlWords::Word found = words.take();
        const bool is_serial = found.text == "serial" || found.text == "bigserial";
        const auto type = sql_type_named(!is_serial               ? found.text
                                         : found.text == "serial" ? "integer"
                                                                  : "bigint");
        if (found.kind != SqlWords::Kind::word || !type || type == SqlType::interval)
            words.refuse(found,
                         "bigint, integer, serial, bigserial, boolean, timestamptz, text, varchar, "
                         "uuid or jsonb");
        column.type = is_text(*type) ? database::Type::text : database::Type::integer;
        ColumnTraits traits{.type = *type, .most = largest_of(*type)};
        if (words.skip("(")) {
            const std::int64_t size =
                fitting(words.take().text, SqlType::bigint, "a length").integer();
            // For a time, this is the number of digits after the second, and no limit.
            constexpr std::int64_t most_digits = 6;
            for (std::int64_t digits = std::max<std::int64_t>(size, 0);
                 type == SqlType::time && digits < most_digits; ++digits)
                traits.resolution *= 10;
            if (type != SqlType::time) traits.most = size;
            words.expect(")");
        }
        words.skip({"with", "time", "zone"});
        table().columns.push_back(std::move(column));
        result_.traits.back().push_back(std::move(traits));
        if (is_serial) make_serial();
        while (read_column_constraint()) {}
    }

    void make_serial() {
        table().columns.back().nullable = database::Nullable::no;
        // Sequence 0 is that of gen_random_uuid().
        result_.traits.back().back().usual = {Expression::Op::next_number, {}, ++sequences_};
    }

    bool read_column_constraint() {
        using Kind = database::UniqueKey::Kind;
        const database::ColumnId id{static_cast<std::uint8_t>(table().columns.size() - 1)};
        ColumnTraits& traits = result_.traits.back().back();
        const std::string name = read_constraint_name();
        if (words.skip({"not", "null"})) {
            table().columns.back().nullable = database::Nullable::no;
        } else if (words.skip({"primary", "key"})) {
            add_key(name, {id}, Kind::primary);
        } else if (words.skip("unique")) {
            add_key(name, {id}, Kind::unique);
        } else if (words.skip("default")) {
            context = {};
            traits.usual = with_constants(read_as(traits.type, table().columns.back().name));
        } else if (is_number(traits.type) &&
                   (words.skip({"generated", "always", "as", "identity"}) ||
                    words.skip({"generated", "by", "default", "as", "identity"}))) {
            make_serial();
        } else {
            return skip_check(name) || words.skip("null");
        }
        return true;
    }

    /// Notes where a CHECK is, for `read_checks`: it may use columns that come later.
    bool skip_check(const std::string& name) {
        if (!words.skip({"check", "("})) return false;
        unread_checks_.emplace_back(name, words);
        for (int depth = 1; depth > 0 && words.next().kind != SqlWords::Kind::end; words.take())
            depth += words.is_next("(") ? 1 : words.is_next(")") ? -1 : 0;
        return true;
    }

    void read_checks() {
        context = {.table = result_.schema.tables.size() - 1};
        std::vector<NamedCheck>& checks = result_.checks.back();
        for (auto& [name, place] : std::exchange(unread_checks_, {})) {
            std::swap(words, place);
            Expression test = with_constants(read_as(SqlType::boolean, "CHECK"));
            words.expect(")");
            std::swap(words, place);
            checks.push_back({name.empty() ? name_for(test) : name, std::move(test)});
        }
        std::ranges::sort(checks, {}, &NamedCheck::name);
    }

    /// The name that PostgreSQL gives a check.
    std::string name_for(const Expression& check) {
        std::set<std::uint32_t> columns;
        find_columns(check, columns);
        const std::string stem =
            table().name +
            (columns.size() == 1 ? "_" + table().columns[*columns.begin()].name : "") + "_check";
        std::string name = stem;
        for (int number = 1; std::ranges::contains(result_.checks.back(), name, &NamedCheck::name);
             ++number)
            name = stem + std::to_string(number);
        return name;
    }

    /// Replaces each argument with its value, because a schema's expressions run in other
    /// statements.
    Expression with_constants(Expression expression) const {
        if (expression.op == Expression::Op::argument)
            return {.constant = values[expression.index]};
        for (Expression& operand : expression.operands)
            operand = with_constants(std::move(operand));
        return expression;
    }

    /// Parses a table constraint, `PRIMARY KEY (…)` or `UNIQUE (…)`. False if none comes next.
    bool read_key(const std::string& name) {
        using Kind = database::UniqueKey::Kind;
        if (words.skip({"primary", "key"})) {
            add_key(name, read_columns(table()), Kind::primary);
        } else if (words.skip("unique")) {
            add_key(name, read_columns(table()), Kind::unique);
        } else {
            return false;
        }
        return true;
    }

    std::vector<database::ColumnId> read_columns(const database::Table& of) {
        std::vector<database::ColumnId> columns;
        words.expect("(");
        do {
            const SqlWords::Word found = words.next();
            const auto column = of.find_column(words.name("the name of a column"));
            if (!column) words.refuse(found, fmt::format("a column of {}", of.name));
            columns.push_back(*column);
        } while (words.skip(","));
        words.expect(")");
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
        const bool is_unique = words.skip("unique");
        words.expect("index");
        words.skip({"if", "not", "exists"});
        std::string name = words.name("the name of an index");
        words.expect("on");
        const SqlWords::Word found = words.next();
        const auto id = result_.schema.find_table(words.name("the name of a table"));
        if (!id) words.refuse(found, "a table that was created before");
        database::Table& of = result_.schema.tables[index(*id)];
        std::vector<database::ColumnId> columns = read_columns(of);
        if (is_unique) {
            of.unique_keys.push_back({std::move(name), std::move(columns)});
        } else {
            of.indexes.push_back({std::move(name), std::move(columns)});
        }
    }

    Tables& result_;
    std::string_view sql_;
    std::uint32_t sequences_ = 0;
    std::vector<std::pair<std::string, SqlWords>> unread_checks_;
};

}  // namespace

Tables read_tables(std::string_view sql, SqlClient client) {
    Tables tables;
    tables.client = client;
    TablesReader(tables, sql).read();
    if (tables.schema.tables.empty())
        throw std::logic_error("SQL: a database needs a table: CREATE TABLE …");
    try {
        ensure_valid(tables.schema);
    } catch (const sim::HarnessError& error) {
        throw std::logic_error(fmt::format("SQL: these tables cannot be: {}", error.what()));
    }
    return tables;
}

}  // namespace redeliver::own
