#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "model/database/rows/schema.h"
#include "model/database/statements/statements.h"

/// The SQL that a worker sends, as far as the database model knows it: CREATE TABLE, transactions,
/// and INSERT, SELECT, UPDATE and DELETE on one table. What it does not know is refused in words,
/// as a std::logic_error: nothing is taken for something else.
namespace redeliver::own {

/// What a schema does not say of a column.
struct ColumnTraits {
    std::optional<model::database::Term> usual = {};  ///< DEFAULT
    bool is_instant = false;  ///< `timestamptz`: microseconds since the Unix epoch.
    /// Letters of a text, and the size of a number, that PostgreSQL does not take any more.
    std::optional<std::int64_t> most = {};
};

struct Tables {
    model::database::Schema schema;
    std::vector<std::vector<ColumnTraits>> traits;  ///< By table and column.
};

/// `CREATE TABLE …; CREATE UNIQUE INDEX …`
Tables read_tables(std::string_view sql);

/// A parameter that is a whole term of its statement, so that another value can take its place.
struct Binding {
    enum class Clause : std::uint8_t { values, set, where };
    Clause clause = Clause::values;
    std::size_t term = 0;       ///< Its place in that clause.
    std::size_t parameter = 0;  ///< From 0.
    std::size_t table = 0;
    std::size_t column = 0;
    std::size_t value = 0;  ///< Its place in Query::values.
};

/// A statement, and which part of its rows was asked for.
struct Query {
    model::database::Statement statement;
    std::vector<model::database::ColumnId> columns = {};  ///< Of a select.
    bool counts = false;                                  ///< SELECT count(*)
    std::vector<model::database::Value> values = {};      ///< All that are written in it.
    /// Nothing if a parameter is part of anything else, such as a LIMIT or an interval.
    std::optional<std::vector<Binding>> bindings = {};
};

/// `parameters` are those of $1, $2 and so on.
Query read_query(const Tables& tables, std::string_view sql,
                 std::span<const model::database::Value> parameters);

/// The highest number of a parameter in the statement.
std::size_t parameter_count(std::string_view sql);

/// Gives a query with bindings other parameters, as if it had been read with them.
void rebind(Query& query, const Tables& tables, std::span<const model::database::Value> parameters);

/// The value that a column holds when it is given this one, as PostgreSQL converts it.
model::database::Value fitting(const model::database::Value& value,
                               const model::database::Column& column);

}  // namespace redeliver::own
