// Parses SQL statements and binds their parameters. See sql.h.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <limits>
#include <optional>
#include <stdexcept>
#include <utility>

#include "scenarios/own/sql.h"
#include "scenarios/own/sql_terms.h"
#include "scenarios/own/sql_words.h"
#include "sim/time.h"

namespace redeliver::own {

namespace database = model::database;

namespace {

struct IntervalUnit {
    std::string_view name;
    sim::Duration length;
};

constexpr std::array<IntervalUnit, 6> interval_units = {
    {{"microsecond", std::chrono::microseconds{1}},
     {"millisecond", std::chrono::milliseconds{1}},
     {"second", std::chrono::seconds{1}},
     {"minute", std::chrono::minutes{1}},
     {"hour", std::chrono::hours{1}},
     {"day", std::chrono::hours{24}}}};

/// Parses an interval such as `30 seconds`.
std::optional<sim::Duration> interval_in(std::string_view text) {
    std::int64_t amount = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), amount);
    if (error != std::errc()) return {};
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (text.starts_with(' ')) text.remove_prefix(1);
    if (text.ends_with('s')) text.remove_suffix(1);
    const auto unit = std::ranges::find(interval_units, text, &IntervalUnit::name);
    if (unit == interval_units.end()) return {};
    // The smallest duration is out of range too, because it cannot be negated.
    const std::int64_t most = sim::Duration::max() / unit->length;
    if (amount > most || amount < -most) return {};
    return amount * unit->length;
}

/// The N of a parameter $N, or 0 (invalid) if N has more than three digits.
std::size_t parameter_number(const SqlWords::Word& word) {
    return word.text.size() > 3 ? 0 : std::stoul(word.text);
}

std::int64_t letters_in(std::string_view text) {
    return std::ranges::count_if(text, [](char byte) { return (byte & 0xc0) != 0x80; });
}

/// Throws if a text is too long or a number too large for its column. PostgreSQL rejects such
/// values, but the database model does not check for them.
void check_size(const database::Value& value, const Tables& tables, std::size_t table,
                std::size_t column) {
    const std::optional<std::int64_t> most = tables.traits[table][column].most;
    if (!most || value.is_null()) return;
    const std::int64_t size = value.is_text() ? letters_in(value.text()) : value.integer();
    if (size >= -*most - 1 && size <= *most) return;
    const std::string& name = tables.schema.tables[table].columns[column].name;
    if (value.is_text())
        throw std::logic_error(fmt::format("SQL: found a text of {} letters for {}, which takes {}",
                                           size, name, *most));
    throw std::logic_error(
        fmt::format("SQL: found {} for {}, which takes {} to {}", size, name, -*most - 1, *most));
}

/// Makes a term that is written to a column fit that column's precision.
void round_time(database::Term& term, const ColumnTraits& column) {
    if (column.resolution == 1) return;
    term.resolution = column.resolution;
    if (term.source == database::Term::Source::constant && term.constant.is_integer())
        term.constant = database::rounded_time(term.constant.integer(), column.resolution);
}

database::Term& bound_term(database::AnyStatement& statement, const Binding& binding) {
    if (auto* const insert = std::get_if<database::Insert>(&statement))
        return insert->row[binding.term];
    if (auto* const select = std::get_if<database::Select>(&statement))
        return select->where[binding.term].value;
    if (auto* const removal = std::get_if<database::Delete>(&statement))
        return removal->where[binding.term].value;
    auto& update = std::get<database::Update>(statement);
    return binding.clause == Binding::Clause::set ? update.set[binding.term].value
                                                  : update.where[binding.term].value;
}

/// Reads one statement.
class QueryReader {
public:
    QueryReader(const Tables& tables, std::string_view sql,
                std::span<const database::Value> parameters)
        : tables_(tables), words_(sql), parameters_(parameters) {}

    Query read() {
        Query query = read_statement();
        words_.skip(";");
        if (words_.next().kind != SqlWords::Kind::end) words_.refuse("the end");
        query.values = std::move(values_);
        if (bindings_.size() == parameters_read_) query.bindings = std::move(bindings_);
        return query;
    }

private:
    Query read_statement() {
        if (words_.skip("begin") || words_.skip({"start", "transaction"}))
            return {.statement = database::Begin{}};
        if (words_.skip("commit") || words_.skip("end")) return {.statement = database::Commit{}};
        if (words_.skip("rollback")) return {.statement = database::Rollback{}};
        if (words_.skip({"insert", "into"})) return {.statement = read_insert()};
        if (words_.skip("select")) return read_select();
        if (words_.skip("update")) return {.statement = read_update()};
        if (words_.skip({"delete", "from"})) return {.statement = read_delete()};
        words_.refuse("BEGIN, COMMIT, ROLLBACK, INSERT INTO, SELECT, UPDATE or DELETE FROM");
    }

    // ------------------------------------------------------------------ names

    database::TableId read_table() {
        const SqlWords::Word found = words_.next();
        const auto id = tables_.schema.find_table(words_.name("the name of a table"));
        if (!id) words_.refuse(found, "a table of this database");
        table_ = index(*id);
        return *id;
    }

    const database::Table& table() const { return tables_.schema.tables[table_]; }

    database::ColumnId read_column() {
        const SqlWords::Word found = words_.next();
        const auto id = table().find_column(words_.name("the name of a column"));
        if (!id) words_.refuse(found, fmt::format("a column of {}", table().name));
        return *id;
    }

    /// A statement may write each column only once.
    database::ColumnId add_new_column(std::vector<database::ColumnId>& written) {
        const SqlWords::Word found = words_.next();
        const database::ColumnId id = read_column();
        if (std::ranges::count(written, id) > 0) words_.refuse(found, "each column once");
        return written.emplace_back(id);
    }

    std::vector<database::ColumnId> read_columns() {
        std::vector<database::ColumnId> columns;
        do columns.push_back(read_column());
        while (words_.skip(","));
        return columns;
    }

    // ------------------------------------------------------------------ values

    /// Parses a term that is compared with, or written to, column `id`. `place` is the term's index
    /// in its clause.
    database::Term read_term(database::ColumnId id, Binding::Clause clause, std::size_t place) {
        if (skip_now(words_, table().columns[index(id)])) return database::now(read_offset());
        if (words_.next().kind == SqlWords::Kind::parameter)
            bindings_.push_back({.clause = clause,
                                 .term = place,
                                 .parameter = parameter_number(words_.next()) - 1,
                                 .table = table_,
                                 .column = index(id),
                                 .value = values_.size()});
        database::Value value = read_value(table().columns[index(id)]);
        if (clause != Binding::Clause::where) check_size(value, tables_, table_, index(id));
        return value;
    }

    /// Parses an assignment after its column name: an increment such as `= attempts + 1`, or `=`
    /// and any other term.
    database::Assignment read_assignment(database::ColumnId id, std::size_t place) {
        words_.expect("=");
        const database::Column& column = table().columns[index(id)];
        if (column.type != database::Type::integer || !words_.skip(column.name)) {
            database::Term term = read_term(id, Binding::Clause::set, place);
            round_time(term, tables_.traits[table_][index(id)]);
            return {id, std::move(term)};
        }
        const bool adds = words_.skip("+");
        if (!adds) words_.expect("-");
        const SqlWords::Word found = words_.next();
        const std::int64_t amount = read_number();
        if (!adds && amount == std::numeric_limits<std::int64_t>::min())
            words_.refuse(found, "a number that can be negated");
        return {id, database::plus(adds ? amount : -amount)};
    }

    std::int64_t read_number() {
        const SqlWords::Word found = words_.next();
        const database::Value value = read_value({.name = "a number"});
        if (value.is_null()) words_.refuse(found, "a number");
        return value.integer();
    }

    database::Value read_value(const database::Column& column) {
        return values_.emplace_back(read_constant(column));
    }

    database::Value read_constant(const database::Column& column) {
        const bool is_negative = words_.skip("-");
        const SqlWords::Word found = words_.take();
        if (is_negative && found.kind != SqlWords::Kind::number)
            words_.refuse(found, "a number after '-'");
        switch (found.kind) {
        case SqlWords::Kind::number: return fitting((is_negative ? "-" : "") + found.text, column);
        case SqlWords::Kind::text: return fitting(found.text, column);
        case SqlWords::Kind::parameter: return fitting(parameter(found), column);
        default: break;
        }
        if (found.text == "null") return nullptr;
        if (found.text == "true" || found.text == "false") return boolean_for(found.text, column);
        words_.refuse(found, "a number, a text, $1, now() or null");
    }

    const database::Value& parameter(const SqlWords::Word& found) {
        ++parameters_read_;
        const std::size_t number = parameter_number(found);
        if (number == 0 || number > parameters_.size())
            words_.refuse(
                found, fmt::format("one of the {} parameters that were given", parameters_.size()));
        return parameters_[number - 1];
    }

    /// Parses the optional offset after `now()`: `- interval '30 seconds'` or `- $1::interval`.
    sim::Duration read_offset() {
        const bool adds = words_.skip("+");
        if (!adds && !words_.skip("-")) return {};
        const bool is_literal = words_.skip("interval");
        const SqlWords::Word found = words_.take();
        std::optional<sim::Duration> length;
        if (is_literal && found.kind == SqlWords::Kind::text) length = interval_in(found.text);
        if (!is_literal && found.kind == SqlWords::Kind::parameter && parameter(found).is_text() &&
            words_.skip({"::", "interval"}))
            length = interval_in(parameter(found).text());
        if (!length)
            words_.refuse(found, "interval '30 seconds', or $1::interval with such a text");
        return adds ? *length : -*length;
    }

    // ------------------------------------------------------------------ clauses

    database::Conditions read_where() {
        database::Conditions conditions;
        if (!words_.skip("where")) return conditions;
        do conditions.push_back(read_condition(conditions.size()));
        while (words_.skip("and"));
        return conditions;
    }

    database::Condition read_condition(std::size_t place) {
        const database::ColumnId column = read_column();
        if (words_.skip({"is", "not", "null"})) return database::is_not_null(column);
        if (words_.skip({"is", "null"})) return database::is_null(column);
        if (words_.skip("in")) {
            words_.expect("(");
            std::vector<database::Value> list;
            do list.push_back(read_value(table().columns[index(column)]));
            while (words_.skip(","));
            words_.expect(")");
            return database::in(column, std::move(list));
        }
        using enum database::Comparison;
        constexpr std::array<std::pair<std::string_view, database::Comparison>, 7> comparisons = {
            {{"=", eq}, {"<>", ne}, {"!=", ne}, {"<=", le}, {">=", ge}, {"<", lt}, {">", gt}}};
        for (const auto& [sign, comparison] : comparisons)
            if (words_.skip(sign))
                return {column, comparison, read_term(column, Binding::Clause::where, place)};
        words_.refuse("=, <>, <, <=, >, >=, IN or IS");
    }

    // ------------------------------------------------------------------ statements

    database::Insert read_insert() {
        database::Insert insert{.table = read_table(), .row = {}};
        for (const ColumnTraits& each : tables_.traits[table_])
            insert.row.push_back(each.usual.value_or(nullptr));
        std::vector<database::ColumnId> columns;
        if (words_.skip("(")) {
            do add_new_column(columns);
            while (words_.skip(","));
            words_.expect(")");
        } else {
            for (std::size_t column = 0; column < table().columns.size(); ++column)
                columns.push_back(database::ColumnId{static_cast<std::uint8_t>(column)});
        }
        words_.expect({"values", "("});
        for (const database::ColumnId& column : columns) {
            if (&column != &columns.front()) words_.expect(",");
            if (!words_.skip("default"))
                insert.row[index(column)] =
                    read_term(column, Binding::Clause::values, index(column));
        }
        words_.expect(")");
        for (std::size_t column = 0; column < insert.row.size(); ++column)
            round_time(insert.row[column], tables_.traits[table_][column]);
        if (words_.skip({"on", "conflict"})) {
            if (words_.is_next("(")) read_conflict_target();
            words_.expect({"do", "nothing"});
            insert.on_conflict = database::Insert::OnConflict::do_nothing;
        }
        return insert;
    }

    /// Parses the columns in `ON CONFLICT (…)`. The model ignores a conflict on any unique key, so
    /// it matches PostgreSQL only if these columns are the table's only key. Other targets throw.
    void read_conflict_target() {
        words_.expect("(");
        const SqlWords::Word first = words_.next();
        const std::vector<database::ColumnId> columns = read_columns();
        words_.expect(")");
        const std::vector<database::UniqueKey>& keys = table().unique_keys;
        if (keys.size() != 1 || !std::ranges::is_permutation(keys.front().columns, columns))
            words_.refuse(first, keys.size() == 1 ? "the columns of the table's key"
                                                  : "ON CONFLICT DO NOTHING without columns, as "
                                                    "the table has not just one key");
    }

    Query read_select() {
        // Skip the column list and come back to it: the columns can be resolved only once the table
        // is known.
        SqlWords selected = words_;
        while (words_.next().kind != SqlWords::Kind::end && !words_.is_next("from")) words_.take();
        words_.expect("from");
        database::Select select{.table = read_table()};
        Query query;
        std::swap(selected, words_);
        read_selected(query);
        std::swap(selected, words_);

        select.where = read_where();
        if (query.counts) {
            // LIMIT applies to the one row of the result. PostgreSQL refuses to order that row by a
            // column, or to lock it.
            if (words_.skip("limit") && read_number() <= 0) select.limit = 0;
            if (words_.is_next("order") || words_.is_next("for"))
                words_.refuse("LIMIT or the end after count(*)");
        }
        if (words_.skip({"order", "by"})) {
            do {
                select.order.push_back({.column = read_column()});
                if (words_.skip("desc"))
                    select.order.back().direction = database::Order::Direction::descending;
                else
                    words_.skip("asc");
            } while (words_.skip(","));
        }
        if (!query.counts && words_.skip("limit"))
            select.limit = static_cast<std::size_t>(std::max<std::int64_t>(0, read_number()));
        if (words_.skip({"for", "update"})) {
            using Lock = database::Select::Lock;
            select.lock = words_.skip({"skip", "locked"}) ? Lock::for_update_skip_locked
                          : words_.skip("nowait")         ? Lock::for_update_nowait
                                                          : Lock::for_update;
        }
        query.statement = std::move(select);
        return query;
    }

    void read_selected(Query& query) {
        if (words_.skip({"count", "(", "*", ")"})) {
            query.counts = true;
        } else if (words_.skip("*")) {
            for (std::size_t column = 0; column < table().columns.size(); ++column)
                query.columns.push_back(database::ColumnId{static_cast<std::uint8_t>(column)});
        } else if (words_.next().kind == SqlWords::Kind::number) {
            words_.take();  // `SELECT 1` only tests whether a row exists.
        } else {
            query.columns = read_columns();
        }
        if (!words_.is_next("from")) words_.refuse("FROM");
    }

    database::Update read_update() {
        database::Update update{.table = read_table(), .where = {}, .set = {}};
        words_.expect("set");
        std::vector<database::ColumnId> columns;
        do update.set.push_back(read_assignment(add_new_column(columns), update.set.size()));
        while (words_.skip(","));
        update.where = read_where();
        return update;
    }

    database::Delete read_delete() {
        database::Delete removal{.table = read_table()};
        removal.where = read_where();
        return removal;
    }

    const Tables& tables_;
    SqlWords words_;
    std::span<const database::Value> parameters_;
    std::size_t table_ = 0;
    std::vector<database::Value> values_;
    std::vector<Binding> bindings_;
    std::size_t parameters_read_ = 0;
};

}  // namespace

Query read_query(const Tables& tables, std::string_view sql,
                 std::span<const database::Value> parameters) {
    return QueryReader(tables, sql, parameters).read();
}

std::size_t parameter_count(std::string_view sql) {
    std::size_t count = 0;
    for (SqlWords words(sql); words.next().kind != SqlWords::Kind::end; words.take())
        if (words.next().kind == SqlWords::Kind::parameter)
            count = std::max(count, parameter_number(words.next()));
    return count;
}

void rebind(Query& query, const Tables& tables, std::span<const database::Value> parameters) {
    for (const Binding& each : query.bindings.value()) {
        database::Value& value = query.values[each.value];
        value = fitting(parameters[each.parameter],
                        tables.schema.tables[each.table].columns[each.column]);
        if (each.clause != Binding::Clause::where)
            check_size(value, tables, each.table, each.column);
        database::Term& term = bound_term(query.statement, each);
        term.constant = value;
        if (each.clause != Binding::Clause::where)
            round_time(term, tables.traits[each.table][each.column]);
    }
}

}  // namespace redeliver::own
