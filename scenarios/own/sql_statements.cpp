// Parses SQL statements. See sql.h.

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "scenarios/own/sql.h"
#include "scenarios/own/sql_binding.h"
#include "scenarios/own/sql_expressions.h"

namespace redeliver::own {

namespace database = model::database;

namespace {

bool has_aggregate(const database::Expression& expression) {
    return uses(expression, database::Expression::Op::count, database::Expression::Op::max);
}

bool has_column_outside_aggregates(const database::Expression& expression) {
    return expression.op == database::Expression::Op::column ||
           (expression.op < database::Expression::Op::count &&
            std::ranges::any_of(expression.operands, has_column_outside_aggregates));
}

/// Reads one statement.
class QueryReader final : private SqlExpressionReader {
public:
    QueryReader(const Tables& known, std::string_view sql, std::size_t parameter_count)
        : SqlExpressionReader(known, sql, parameter_count) {}

    Query read() {
        Query query{read_statement()};
        words.skip(";");
        if (words.next().kind != SqlWords::Kind::end) words.refuse("the end");
        form_.table = context.table.value_or(0);
        form_.parameters = std::move(parameters);
        simplify(query.statement, std::move(clauses_), limit_, tables, form_);
        query.form = std::make_shared<const QueryForm>(std::move(form_));
        query.values = std::move(values);
        return query;
    }

private:
    // Boost's small_vector may allocate when it moves.
    struct ParsedSelect {  // NOLINT(bugprone-exception-escape)
        database::Subquery parts;
        std::vector<TypedExpression> outputs = {};
    };

    database::Statement read_statement() {
        if (words.skip("begin") || words.skip({"start", "transaction"})) return database::Begin{};
        if (words.skip("commit") || words.skip("end")) return database::Commit{};
        if (words.skip("rollback")) return database::Rollback{};
        if (words.skip("select")) {
            auto [parts, outputs] = read_select();
            clauses_.where = std::move(parts.where);
            limit_ = std::move(parts.limit);
            set_outputs(std::move(outputs));
            return std::move(parts.select);
        }
        database::Statement write = read_write();
        if (!std::holds_alternative<database::Delete>(write))
            for (const NamedCheck& check : tables.checks[*context.table])
                clauses_.checks.push_back(check.condition);
        if (words.skip("returning")) set_outputs(read_outputs());
        return write;
    }

    database::Statement read_write() {
        if (words.skip({"insert", "into"})) return read_insert();
        if (words.skip("update")) return read_update();
        if (!words.skip({"delete", "from"}))
            words.refuse("BEGIN, COMMIT, ROLLBACK, INSERT INTO, SELECT, UPDATE or DELETE FROM");
        const database::TableId from = read_table();
        clauses_.where = read_where();
        return database::Delete{.table = from};
    }

    // ------------------------------------------------------------------ names

    database::TableId read_table() {
        const SqlWords::Word found = words.next();
        const auto id = tables.schema.find_table(words.name("the name of a table"));
        if (!id) words.refuse(found, "a table of this database");
        context = {.table = index(*id)};
        return *id;
    }

    const database::Table& table() const { return tables.schema.tables[*context.table]; }
    const std::vector<ColumnTraits>& traits() const { return tables.traits[*context.table]; }

    /// A statement may write each column only once.
    database::ColumnId add_new_column(std::vector<database::ColumnId>& written) {
        const SqlWords::Word found = words.next();
        const database::ColumnId id = read_column(*context.table);
        if (std::ranges::count(written, id) > 0) words.refuse(found, "each column once");
        return written.emplace_back(id);
    }

    /// Reads a list of columns after its opening bracket.
    std::vector<database::ColumnId> read_columns() {
        std::vector<database::ColumnId> columns;
        do add_new_column(columns);
        while (words.skip(","));
        words.expect(")");
        return columns;
    }

    // ------------------------------------------------------------------ clauses

    std::optional<Expression> read_where() {
        if (!words.skip("where")) return {};
        return read_as(SqlType::boolean, "WHERE");
    }

    /// Reads what is written to a column. `allowed` says what the value may refer to.
    Expression read_value(database::ColumnId column, Context allowed) {
        const ColumnTraits& of = traits()[index(column)];
        if (words.skip("default")) return of.usual;
        const std::string& name = table().columns[index(column)].name;
        std::swap(context, allowed);
        Expression value = read_as(of.type, name);
        context = allowed;
        return value;
    }

    void read_assignments() {
        words.expect("set");
        std::vector<database::ColumnId> columns;
        do {
            const database::ColumnId column = add_new_column(columns);
            words.expect("=");
            clauses_.set.push_back({column, read_value(column, context)});
        } while (words.skip(","));
    }

    std::vector<TypedExpression> read_outputs() {
        std::vector<TypedExpression> outputs;
        do {
            if (words.skip("*")) {
                for (std::uint32_t column = 0; column < traits().size(); ++column)
                    outputs.push_back({{Expression::Op::column, {}, column},
                                       traits()[column].type,
                                       words.next(),
                                       table().columns[column].name});
                continue;
            }
            TypedExpression& output = outputs.emplace_back(read_expression());
            // The 1 in `SELECT 1` is no value by which the statement could name a message.
            if (output.expression.op == Expression::Op::argument &&
                output.found.kind == SqlWords::Kind::number) {
                output.expression = {.constant = values.back()};
                values.pop_back();
            }
            if (output.type == SqlType::unknown) output.type = SqlType::text;
            if (words.skip("as")) output.name = words.name("a name for the column");
        } while (words.skip(","));
        return outputs;
    }

    void set_outputs(std::vector<TypedExpression> outputs) {
        for (TypedExpression& output : outputs) {
            if (output.type == SqlType::interval)
                words.refuse(output.found, "a result that is no interval");
            form_.names.push_back(std::move(output.name));
            form_.types.push_back(output.type);
            clauses_.outputs.push_back(std::move(output.expression));
        }
    }

    // ------------------------------------------------------------------ statements

    database::Insert read_insert() {
        database::Insert insert{.table = read_table(), .row = {}};
        insert.row.resize(table().columns.size(), nullptr);
        const bool lists_columns = words.skip("(");
        std::vector<database::ColumnId> columns =
            lists_columns ? read_columns() : std::vector<database::ColumnId>();
        for (std::size_t column = 0; !lists_columns && column < traits().size(); ++column)
            columns.push_back(database::ColumnId{static_cast<std::uint8_t>(column)});
        words.expect("values");
        do {
            std::vector<Expression> row;
            for (const ColumnTraits& each : traits()) row.push_back(each.usual);
            words.expect("(");
            for (const database::ColumnId& column : columns) {
                if (&column != &columns.front() && !lists_columns && words.is_next(")")) break;
                if (&column != &columns.front()) words.expect(",");
                row[index(column)] = read_value(column, {});
            }
            words.expect(")");
            clauses_.rows.push_back(std::move(row));
        } while (words.skip(","));
        if (words.skip({"on", "conflict"})) read_on_conflict(insert);
        return insert;
    }

    void read_on_conflict(database::Insert& insert) {
        const std::vector<database::UniqueKey>& keys = table().unique_keys;
        if (words.skip("(")) {
            const SqlWords::Word first = words.next();
            const std::vector<database::ColumnId> columns = read_columns();
            const auto key = std::ranges::find_if(keys, [&](const database::UniqueKey& each) {
                return std::ranges::is_permutation(each.columns, columns);
            });
            if (key == keys.end()) words.refuse(first, "the columns of the table's key");
            clauses_.conflict_target = static_cast<database::KeyId>(key - keys.begin());
        }
        words.expect("do");
        if (!clauses_.conflict_target && words.is_next("update"))
            words.refuse("NOTHING, or ON CONFLICT (columns) DO UPDATE");
        if (words.skip("update")) {
            context.has_excluded = true;
            read_assignments();
            clauses_.where = read_where();
            context.has_excluded = false;
            return;
        }
        words.expect("nothing");
        if (keys.size() == 1) clauses_.conflict_target.reset();
        if (!clauses_.conflict_target)
            insert.on_conflict = database::Insert::OnConflict::do_nothing;
    }

    database::Update read_update() {
        database::Update update{.table = read_table(), .where = {}, .set = {}};
        read_assignments();
        for (const database::ComputedAssignment& each : clauses_.set)
            update.set.push_back({each.column, is_text(traits()[index(each.column)].type)
                                                   ? database::Term("")
                                                   : database::Term(0)});
        clauses_.where = read_where();
        return update;
    }

    ParsedSelect read_select() {
        // Skip the select list and come back to it, because its columns need the table.
        SqlWords selected = words;
        for (int depth = 0;
             words.next().kind != SqlWords::Kind::end && (depth > 0 || !words.is_next("from"));
             words.take())
            depth += words.is_next("(") ? 1 : words.is_next(")") ? -1 : 0;
        if (!words.skip("from"))
            words.refuse(selected.next(),
                         "a SELECT from a table; the model has no advisory locks or other such "
                         "functions, so lock a row with FOR UPDATE");
        ParsedSelect parsed{{{.table = read_table()}}};
        std::swap(selected, words);
        context.has_aggregates = true;
        parsed.outputs = read_outputs();
        context.has_aggregates = false;
        if (!words.is_next("from")) words.refuse("FROM");
        std::swap(selected, words);

        parsed.parts.where = read_where();
        if (std::ranges::none_of(parsed.outputs, has_aggregate, &TypedExpression::expression)) {
            read_order_and_limit(parsed.parts);
            return parsed;
        }
        for (const TypedExpression& output : parsed.outputs)
            if (has_column_outside_aggregates(output.expression))
                words.refuse(output.found,
                             "no column beside an aggregate, because the model has no GROUP BY");
        // LIMIT applies to the one row of the result, so the statement reads all rows or none.
        if (words.skip("limit")) {
            using enum Expression::Op;
            const Context outer = std::exchange(context, {});
            const Expression is_any{least, {read_as(SqlType::bigint, "LIMIT"), {.constant = 1}}};
            context = outer;
            parsed.parts.limit = {multiply,
                                  {is_any, {.constant = std::numeric_limits<std::int32_t>::max()}}};
        }
        if (words.is_next("order") || words.is_next("for"))
            words.refuse("LIMIT or the end after an aggregate");
        return parsed;
    }

    void read_order_and_limit(database::Subquery& parts) {
        database::Select& select = parts.select;
        if (words.skip({"order", "by"})) {
            do {
                words.skip({table().name, "."});
                select.order.push_back({.column = read_column(*context.table)});
                if (words.skip("desc"))
                    select.order.back().direction = database::Order::Direction::descending;
                else
                    words.skip("asc");
            } while (words.skip(","));
        }
        const auto read_limit = [&] {
            if (parts.limit || !words.skip("limit")) return;
            const Context outer = std::exchange(context, {});
            parts.limit = read_as(SqlType::bigint, "LIMIT");
            context = outer;
        };
        read_limit();
        if (!words.skip({"for", "update"})) return;
        using Lock = database::Select::Lock;
        select.lock = words.skip({"skip", "locked"}) ? Lock::for_update_skip_locked
                      : words.skip("nowait")         ? Lock::for_update_nowait
                                                     : Lock::for_update;
        read_limit();
    }

    TypedExpression read_subquery() override {
        const Context outer = context;
        auto [parts, outputs] = read_select();
        context = outer;
        TypedExpression value = std::move(outputs.front());
        if (outputs.size() > 1) words.refuse(outputs[1].found, "one column in a subquery");
        const auto position = static_cast<std::uint32_t>(clauses_.subqueries.size());
        parts.output = std::exchange(value.expression, {Expression::Op::subquery, {}, position});
        clauses_.subqueries.push_back(std::move(parts));
        return value;
    }

    QueryForm form_;
    database::Clauses clauses_;
    std::optional<Expression> limit_;
};

}  // namespace

Query read_query(const Tables& tables, std::string_view sql,
                 std::span<const database::Value> parameters) {
    Query query = QueryReader(tables, sql, parameters.size()).read();
    rebind(query, tables, parameters);
    return query;
}

std::size_t parameter_count(std::string_view sql) {
    std::size_t count = 0;
    for (SqlWords words(sql); words.next().kind != SqlWords::Kind::end; words.take())
        if (words.next().kind == SqlWords::Kind::parameter)
            count = std::max(count, parameter_number(words.next()));
    return count;
}

}  // namespace redeliver::own
