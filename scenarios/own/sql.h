#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/database/rows/schema.h"
#include "model/database/statements/extension.h"
#include "model/database/statements/statements.h"
#include "scenarios/own/sql_values.h"

/// Parses the subset of SQL that the database model supports: CREATE TABLE, transactions, and
/// INSERT, SELECT, UPDATE and DELETE on one table. Other syntax throws a std::logic_error that
/// explains the problem.
namespace redeliver::own {

/// The properties of a column that the model's Schema does not store.
struct ColumnTraits {
    model::database::Expression usual = {};  ///< The column's DEFAULT.
    SqlType type = SqlType::bigint;
    /// The column's limit in PostgreSQL: the most characters of a text, or the largest number.
    std::optional<std::int64_t> most = {};
    /// A time is stored as a multiple of this many microseconds: 1,000 for `timestamp(3)`.
    std::uint32_t resolution = 1;
};

struct NamedCheck {
    std::string name;
    model::database::Expression condition;
};

/// Who sends the statements.
enum class SqlClient : std::uint8_t {
    /// C++ passes times, intervals and booleans as numbers, so these types mix freely.
    cpp,
    /// Types are checked as in PostgreSQL. Each table ends in a hidden column, which holds the
    /// message that the row was inserted for.
    script
};

struct Tables {
    model::database::Schema schema;
    std::vector<std::vector<ColumnTraits>> traits;  ///< By table and visible column.
    std::vector<std::vector<NamedCheck>> checks;    ///< By table, in the order of their names.
    std::vector<std::string> first_rows;            ///< The INSERT statements of the schema.
    SqlClient client = SqlClient::cpp;
};

/// Parses a schema: `CREATE TABLE …; CREATE UNIQUE INDEX …; INSERT INTO …`.
Tables read_tables(std::string_view sql, SqlClient client = SqlClient::cpp);

/// One use of a parameter such as $1.
struct ParameterUse {
    std::size_t parameter = 0;  ///< 0 for $1, 1 for $2 and so on.
    std::size_t value = 0;      ///< An index in Query::values.
    SqlType type = SqlType::unknown;
    std::string column = {};  ///< What the value is for, as an error names it.
};

/// A place in a Statement whose value `rebind` computes from Query::values.
struct Binding {
    enum class Clause : std::uint8_t { values, set, where, list, limit };
    Clause clause = Clause::values;
    std::size_t term = 0;  ///< The index of the term in that clause.
    std::size_t item = 0;  ///< The index in the list of an IN.
    model::database::Term::Source source = model::database::Term::Source::constant;
    model::database::Expression amount = {};  ///< See Term::constant.
};

/// What all executions of one statement's text share.
struct QueryForm {
    std::size_t table = 0;
    std::vector<ParameterUse> parameters;
    std::vector<Binding> bindings;
    /// Null if the statement needs no Extension.
    std::shared_ptr<const model::database::Clauses> clauses;
    // The columns of the result.
    std::vector<std::string> names;
    std::vector<SqlType> types;
    /// The select list, if the server returns whole rows and the client applies the list.
    std::vector<model::database::Expression> outputs;
};

struct Query {
    model::database::Statement statement;
    std::shared_ptr<const QueryForm> form = {};
    /// The literals and parameter values in the statement.
    std::vector<model::database::Value> values = {};
};

/// Parses one statement. `parameters` are the values of $1, $2 and so on.
Query read_query(const Tables& tables, std::string_view sql,
                 std::span<const model::database::Value> parameters);

/// The highest number of a parameter in the statement.
std::size_t parameter_count(std::string_view sql);

/// Replaces the parameter values of a parsed query, without parsing it again.
void rebind(Query& query, const Tables& tables, std::span<const model::database::Value> parameters);

}  // namespace redeliver::own
