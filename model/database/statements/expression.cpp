#include "model/database/statements/expression.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "model/database/rows/hashing.h"
#include "model/database/statements/statements.h"

namespace redeliver::model::database {

namespace {

using Op = Expression::Op;

Value failed(Scope& scope, SqlState error) {
    if (scope.error == SqlState::ok) scope.error = error;
    return nullptr;
}

Value boolean(bool is_true) { return is_true ? 1 : 0; }

Value calculated(Op op, std::int64_t left, std::int64_t right, Scope& scope) {
    std::int64_t result = 0;
    bool overflows = false;
    if (op == Op::add) {
        overflows = __builtin_add_overflow(left, right, &result);
    } else if (op == Op::subtract) {
        overflows = __builtin_sub_overflow(left, right, &result);
    } else if (op == Op::multiply) {
        overflows = __builtin_mul_overflow(left, right, &result);
    } else if (right == 0) {
        return failed(scope, SqlState::division_by_zero);
    } else if (right == -1) {
        // Dividing the smallest number by -1 would trap.
        overflows = op == Op::divide && __builtin_sub_overflow(0, left, &result);
    } else {
        result = op == Op::divide ? left / right : left % right;
    }
    return overflows ? failed(scope, SqlState::numeric_value_out_of_range) : Value(result);
}

Value with_two_operands(const Expression& expression, Scope& scope) {
    const Value left = evaluate(expression.operands[0], scope);
    const Value right = evaluate(expression.operands[1], scope);
    if (left.is_null() || right.is_null()) return nullptr;
    if (expression.op <= Op::remainder)
        return calculated(expression.op, left.integer(), right.integer(), scope);
    const std::strong_ordering order = in_sort_order(left, right);
    switch (expression.op) {
    case Op::eq: return boolean(order == 0);
    case Op::ne: return boolean(order != 0);
    case Op::lt: return boolean(order < 0);
    case Op::le: return boolean(order <= 0);
    case Op::gt: return boolean(order > 0);
    default: return boolean(order >= 0);
    }
}

/// AND and OR. One operand with the value `decisive` decides the result, even beside a null.
Value connected(const Expression& expression, const Value& decisive, Scope& scope) {
    Value result = boolean(decisive.integer() == 0);
    for (const Expression& operand : expression.operands) {
        Value value = evaluate(operand, scope);
        if (value == decisive) return value;
        if (value.is_null()) result = nullptr;
    }
    return result;
}

Value is_among(const Value& value, std::span<const Value> list) {
    Value result = boolean(false);
    for (const Value& each : list) {
        const Truth same = equals(value, each);
        if (same == Truth::yes) return boolean(true);
        if (same == Truth::unknown) result = nullptr;
    }
    return result;
}

/// Combines the values that are not null, as the aggregates, GREATEST and LEAST do.
Value combined(Op op, std::span<const Value> values, Scope& scope) {
    Value result = op == Op::count ? Value(0) : Value();
    for (const Value& value : values) {
        if (value.is_null()) continue;
        if (op == Op::count)
            result = result.integer() + 1;
        else if (op == Op::sum && !result.is_null())
            result = calculated(Op::add, result.integer(), value.integer(), scope);
        else if (result.is_null() ||
                 (in_sort_order(value, result) > 0) == (op == Op::max || op == Op::greatest))
            result = value;
    }
    return result;
}

std::vector<Value> operand_values(const Expression& expression, Scope& scope) {
    std::vector<Value> values;
    values.reserve(expression.operands.size());
    for (const Expression& operand : expression.operands)
        values.push_back(evaluate(operand, scope));
    return values;
}

Value aggregated(const Expression& expression, Scope& scope) {
    std::vector<Value> values;
    for (std::size_t row = 0; row < scope.group->size(); ++row) {
        scope.row = (*scope.group)[row].data();
        values.push_back(evaluate(expression.operands[0], scope));
    }
    return combined(expression.op, values, scope);
}

Value next_of_sequence(const Expression& expression, const Scope& scope) {
    std::vector<std::int64_t>& sequences = *scope.sequences;
    if (sequences.size() <= expression.index) sequences.resize(expression.index + 1);
    const std::int64_t number = ++sequences[expression.index];
    if (expression.op == Op::next_number) return number;
    const std::uint64_t bits = mix(static_cast<std::uint64_t>(number) << 16 | expression.index);
    return fmt::format("{:08x}-{:04x}-4000-8000-{:012x}", bits >> 32, (bits >> 16) & 0xffff,
                       mix(bits) >> 16);
}

Value fitted(const Expression& expression, Scope& scope) {
    Value value = evaluate(expression.operands[0], scope);
    if (value.is_null()) return value;
    const std::int64_t limit = expression.constant.integer();
    if (expression.op == Op::rounded)
        return rounded_time(value.integer(), static_cast<std::uint32_t>(limit));
    if (expression.op == Op::no_longer && characters_in(value.text()) > limit)
        return failed(scope, SqlState::string_data_right_truncation);
    if (expression.op == Op::within && (value.integer() > limit || value.integer() < -limit - 1))
        return failed(scope, SqlState::numeric_value_out_of_range);
    return value;
}

}  // namespace

Value evaluate(const Expression& expression, Scope& scope) {
    switch (expression.op) {
    case Op::constant: return expression.constant;
    case Op::argument: return scope.arguments[expression.index];
    case Op::column: return scope.row[expression.index];
    case Op::excluded: return scope.excluded[expression.index];
    case Op::now: return scope.transaction_began.time_since_epoch().count();
    case Op::next_number:
    case Op::next_uuid: return next_of_sequence(expression, scope);
    case Op::subquery: {
        const std::vector<Value>& values = scope.subqueries[expression.index];
        if (values.size() > 1) return failed(scope, SqlState::cardinality_violation);
        return values.empty() ? Value() : values.front();
    }
    case Op::in_subquery:
        return is_among(evaluate(expression.operands[0], scope),
                        scope.subqueries[expression.index]);
    case Op::in_list: {
        const std::vector<Value> values = operand_values(expression, scope);
        return is_among(values.front(), std::span(values).subspan(1));
    }
    case Op::is_null: return boolean(evaluate(expression.operands[0], scope).is_null());
    case Op::logical_not: {
        const Value value = evaluate(expression.operands[0], scope);
        return value.is_null() ? value : boolean(value.integer() == 0);
    }
    case Op::logical_and: return connected(expression, boolean(false), scope);
    case Op::logical_or: return connected(expression, boolean(true), scope);
    case Op::coalesce:
        for (const Expression& operand : expression.operands)
            if (Value value = evaluate(operand, scope); !value.is_null()) return value;
        return nullptr;
    case Op::greatest:
    case Op::least: return combined(expression.op, operand_values(expression, scope), scope);
    case Op::within:
    case Op::no_longer:
    case Op::rounded: return fitted(expression, scope);
    case Op::count:
    case Op::sum:
    case Op::min:
    case Op::max: return aggregated(expression, scope);
    default: return with_two_operands(expression, scope);
    }
}

bool uses(const Expression& expression, Op first, Op last) {
    return (expression.op >= first && expression.op <= last) ||
           std::ranges::any_of(expression.operands,
                               [&](const Expression& each) { return uses(each, first, last); });
}

Rows project(std::span<const Expression> outputs, const Rows& rows, Scope& scope) {
    const bool aggregates = std::ranges::any_of(
        outputs, [](const Expression& each) { return uses(each, Op::count, Op::max); });
    Rows projected;
    std::vector<Value> fields;
    scope.group = &rows;
    for (std::size_t row = 0; row < (aggregates ? 1 : rows.size()); ++row) {
        fields.clear();
        if (!aggregates) scope.row = rows[row].data();
        for (const Expression& output : outputs) fields.push_back(evaluate(output, scope));
        projected.append(fields);
    }
    return projected;
}

std::int64_t characters_in(std::string_view text) {
    return std::ranges::count_if(text, [](char byte) { return (byte & 0xc0) != 0x80; });
}

}  // namespace redeliver::model::database
