#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "model/database/rows/results.h"
#include "model/database/rows/value.h"
#include "sim/time.h"

namespace redeliver::model::database {

/// An SQL expression whose types are checked. Booleans are 0 and 1, and times and intervals are
/// microseconds.
struct Expression {
    enum class Op : std::uint8_t {
        constant,
        argument,     ///< Scope::arguments at `index`.
        column,       ///< Scope::row at `index`.
        excluded,     ///< Scope::excluded at `index`.
        now,          ///< When the transaction began.
        next_number,  ///< The next value of the sequence `index`.
        next_uuid,    ///< The same, scrambled and written as a UUID.
        subquery,     ///< The only value of the subquery `index`.
        in_subquery,  ///< Whether the operand is among the values of the subquery `index`.
        in_list,      ///< Whether the first operand is among the others.
        add,
        subtract,
        multiply,
        divide,
        remainder,
        eq,
        ne,
        lt,
        le,
        gt,
        ge,
        is_null,
        logical_not,
        logical_and,
        logical_or,
        coalesce,
        greatest,
        least,
        within,     ///< The operand, if it fits a type whose largest number is `constant`.
        no_longer,  ///< The operand, if it has at most `constant` characters.
        rounded,    ///< The operand, rounded to a multiple of `constant`.
        // The aggregates evaluate their operand for each of Scope::group.
        count,
        sum,
        min,
        max
    };

    Op op = Op::constant;
    std::vector<Expression> operands = {};
    std::uint32_t index = 0;
    Value constant = {};
};

/// What an expression can refer to.
struct Scope {
    std::span<const Value> arguments = {};
    sim::WallTime transaction_began = {};
    std::span<const std::vector<Value>> subqueries = {};
    std::vector<std::int64_t>* sequences = nullptr;
    const Value* row = nullptr;
    const Value* excluded = nullptr;  ///< The row that an upsert could not insert.
    const Rows* group = nullptr;
    SqlState error = SqlState::ok;  ///< The first error of any evaluation in this scope.
};

/// Returns null after an error, which it notes in the scope.
Value evaluate(const Expression& expression, Scope& scope);

/// Whether the expression or any part of it has an operator from `first` to `last`.
bool uses(const Expression& expression, Expression::Op first, Expression::Op last);

/// Evaluates a select list for each row. A list with an aggregate gives one row for all of them.
Rows project(std::span<const Expression> outputs, const Rows& rows, Scope& scope);

/// The number of characters in a UTF-8 text.
std::int64_t characters_in(std::string_view text);

}  // namespace redeliver::model::database
