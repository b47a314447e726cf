#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "scenarios/own/sql.h"
#include "scenarios/own/sql_words.h"

namespace redeliver::own {

struct TypedExpression {
    model::database::Expression expression;
    SqlType type = SqlType::unknown;
    SqlWords::Word found = {};  ///< Its first token, for errors.
    /// What a select list calls it, and what an error calls a value that is compared with it.
    std::string name = "?column?";
};

/// Parses expressions and checks their types. Each literal and each parameter becomes an argument,
/// whose value is in `values`.
class SqlExpressionReader {
public:
    using Expression = model::database::Expression;

    SqlExpressionReader(const SqlExpressionReader&) = delete;
    SqlExpressionReader& operator=(const SqlExpressionReader&) = delete;

protected:
    /// What may occur in the expression that is being read.
    struct Context {
        std::optional<std::size_t> table = {};
        bool has_excluded = false;
        bool has_aggregates = false;
    };

    SqlExpressionReader(const Tables& known, std::string_view sql, std::size_t parameter_count)
        : tables(known), words(sql), parameter_count_(parameter_count) {}
    virtual ~SqlExpressionReader() = default;

    TypedExpression read_expression();
    /// Reads an expression that must have this type, or be convertible to it.
    Expression read_as(SqlType type, std::string_view name);
    model::database::ColumnId read_column(std::size_t table);
    /// Reads a subquery after its SELECT, and returns an expression for its only value.
    virtual TypedExpression read_subquery() { words.refuse("no subquery here"); }

    const Tables& tables;
    SqlWords words;
    Context context;
    std::vector<model::database::Value> values;
    std::vector<ParameterUse> parameters;

private:
    TypedExpression read_connected(Expression::Op op);
    TypedExpression read_negation();
    TypedExpression read_comparison();
    TypedExpression read_in(TypedExpression left);
    TypedExpression read_arithmetic(bool is_product);
    TypedExpression read_factor();
    TypedExpression read_primary();
    TypedExpression read_function(const SqlWords::Word& found);
    TypedExpression read_column_value();
    TypedExpression argument(model::database::Value value, SqlType type,
                             const SqlWords::Word& found);
    TypedExpression calculation(Expression::Op op, TypedExpression left, TypedExpression right);
    /// The expression, with the error that PostgreSQL gives if its result exceeds its type.
    TypedExpression limited(TypedExpression typed) const;

    void convert(TypedExpression& typed, SqlType type, std::string_view name);
    /// Converts all operands to one type, and makes them the operands of `op`.
    TypedExpression unified(Expression::Op op, std::vector<TypedExpression> operands);

    std::size_t parameter_count_;
    /// How many operators the statement has had. It limits how deep an expression can be.
    std::size_t operators_ = 0;
    std::size_t depth_ = 0;
};

/// The N of a parameter $N, or 0 (invalid) if N has more than three digits.
inline std::size_t parameter_number(const SqlWords::Word& word) {
    return word.text.size() > 3 ? 0 : std::stoul(word.text);
}

}  // namespace redeliver::own
