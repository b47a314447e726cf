#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "model/database/rows/schema.h"
#include "model/database/statements/statements.h"

/// Parses the subset of SQL that the database model supports: CREATE TABLE, transactions, and
/// INSERT, SELECT, UPDATE and DELETE on one table. Other syntax throws a std::logic_error that
/// explains the problem.
namespace redeliver::own {

/// The properties of a column that the model's Schema does not store.
struct ColumnTraits {
    std::optional<model::database::Term> usual = {};  ///< The column's DEFAULT.
    bool is_instant = false;  ///< `timestamptz`: microseconds since the Unix epoch.
    /// The column's limit in PostgreSQL: the most characters of a text, or the largest number.
    std::optional<std::int64_t> most = {};
    /// A time is stored as a multiple of this many microseconds: 1,000 for `timestamp(3)`.
    std::uint32_t resolution = 1;
};

struct Tables {
    model::database::Schema schema;
    std::vector<std::vector<ColumnTraits>> traits;  ///< By table and column.
};

/// Parses a schema: `CREATE TABLE …; CREATE UNIQUE INDEX …`.
Tables read_tables(std::string_view sql);

/// Where a parameter such as $1 is used in a parsed statement, so that `rebind` can replace its
/// value. Only a parameter that is a whole term, as in `id = $1`, has a binding.
struct Binding {
    enum class Clause : std::uint8_t { values, set, where };
    Clause clause = Clause::values;
    std::size_t term = 0;       ///< The index of the term in that clause.
    std::size_t parameter = 0;  ///< 0 for $1, 1 for $2 and so on.
    std::size_t table = 0;
    std::size_t column = 0;
    std::size_t value = 0;  ///< The index of the value in Query::values.
};

/// A parsed statement, and for a SELECT, what to return of the matching rows.
struct Query {
    model::database::Statement statement;
    std::vector<model::database::ColumnId> columns = {};  ///< The columns that a SELECT lists.
    bool counts = false;                                  ///< SELECT count(*)
    /// The literals and parameter values in the statement.
    std::vector<model::database::Value> values = {};
    /// Unset if the query cannot be rebound, because a parameter is used in something other than a
    /// plain term, such as a LIMIT or an interval.
    std::optional<std::vector<Binding>> bindings = {};
};

/// Parses one statement. `parameters` are the values of $1, $2 and so on.
Query read_query(const Tables& tables, std::string_view sql,
                 std::span<const model::database::Value> parameters);

/// The highest number of a parameter in the statement.
std::size_t parameter_count(std::string_view sql);

/// Replaces the parameter values of a parsed query, without parsing it again. The query must have
/// `bindings`.
void rebind(Query& query, const Tables& tables, std::span<const model::database::Value> parameters);

/// Converts a value to the column's type, as PostgreSQL does.
model::database::Value fitting(const model::database::Value& value,
                               const model::database::Column& column);

}  // namespace redeliver::own
