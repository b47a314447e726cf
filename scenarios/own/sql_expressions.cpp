#include "scenarios/own/sql_expressions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace redeliver::own {

namespace {

using SqlOp = model::database::Expression::Op;
using NamedOp = std::pair<std::string_view, SqlOp>;

// Expressions are read and evaluated by recursion, on the small stack of a simulated process.
constexpr std::size_t deepest_nesting = 12;
constexpr std::size_t most_operators = 100;

constexpr auto comparison_signs = std::to_array<NamedOp>({{"=", SqlOp::eq},
                                                          {"<>", SqlOp::ne},
                                                          {"!=", SqlOp::ne},
                                                          {"<=", SqlOp::le},
                                                          {">=", SqlOp::ge},
                                                          {"<", SqlOp::lt},
                                                          {">", SqlOp::gt}});
constexpr auto sum_signs = std::to_array<NamedOp>({{"+", SqlOp::add}, {"-", SqlOp::subtract}});
constexpr auto product_signs =
    std::to_array<NamedOp>({{"*", SqlOp::multiply}, {"/", SqlOp::divide}, {"%", SqlOp::remainder}});
constexpr auto sql_functions = std::to_array<NamedOp>({{"now", SqlOp::now},
                                                       {"gen_random_uuid", SqlOp::next_uuid},
                                                       {"coalesce", SqlOp::coalesce},
                                                       {"greatest", SqlOp::greatest},
                                                       {"least", SqlOp::least},
                                                       {"count", SqlOp::count},
                                                       {"sum", SqlOp::sum},
                                                       {"min", SqlOp::min},
                                                       {"max", SqlOp::max}});

std::optional<SqlOp> take_sign(SqlWords& words, std::span<const NamedOp> signs) {
    for (const auto& [sign, op] : signs)
        if (words.skip(sign)) return op;
    return {};
}

TypedExpression condition(SqlOp op, TypedExpression operand) {
    return {{op, {std::move(operand.expression)}}, SqlType::boolean, std::move(operand.found)};
}

/// The type of `left op right` in PostgreSQL, or `unknown` if the model lacks that operator.
SqlType result_type(SqlOp op, SqlType left, SqlType right) {
    using enum SqlType;
    if (is_number(left) && is_number(right)) return std::max(left, right);
    if (op == SqlOp::multiply)
        return (left == interval && is_number(right)) || (is_number(left) && right == interval)
                   ? interval
                   : unknown;
    if (op != SqlOp::add && op != SqlOp::subtract) return unknown;
    if (right == interval && (left == time || left == interval)) return left;
    if (op == SqlOp::add && left == interval && right == time) return time;
    return op == SqlOp::subtract && left == time && right == time ? interval : unknown;
}

}  // namespace

TypedExpression SqlExpressionReader::read_expression() {
    if (++depth_ > deepest_nesting)
        words.refuse(fmt::format("a nesting of {} levels", deepest_nesting));
    TypedExpression typed = read_connected(SqlOp::logical_or);
    --depth_;
    return typed;
}

model::database::Expression SqlExpressionReader::read_as(SqlType type, std::string_view name) {
    TypedExpression typed = read_expression();
    convert(typed, type, name);
    return std::move(typed.expression);
}

model::database::ColumnId SqlExpressionReader::read_column(std::size_t table) {
    const model::database::Table& of = tables.schema.tables[table];
    const SqlWords::Word found = words.next();
    const auto id = of.find_column(words.name("the name of a column"));
    if (!id || of.columns[index(*id)].is_hidden)
        words.refuse(found, fmt::format("a column of {}{}", of.name,
                                        words.is_next(".") ? ", without a table alias" : ""));
    return *id;
}

TypedExpression SqlExpressionReader::read_connected(SqlOp op) {
    std::vector<TypedExpression> operands;
    do
        operands.push_back(op == SqlOp::logical_or ? read_connected(SqlOp::logical_and)
                                                   : read_negation());
    while (words.skip(op == SqlOp::logical_or ? "or" : "and"));
    if (operands.size() == 1) return std::move(operands.front());
    for (TypedExpression& each : operands) convert(each, SqlType::boolean, "a condition");
    return unified(op, std::move(operands));
}

TypedExpression SqlExpressionReader::read_negation() {
    if (!words.skip("not")) return read_comparison();
    TypedExpression operand = read_comparison();
    convert(operand, SqlType::boolean, "a condition");
    return condition(SqlOp::logical_not, std::move(operand));
}

TypedExpression SqlExpressionReader::read_comparison() {
    TypedExpression left = read_arithmetic(false);
    if (words.skip({"is", "null"})) return condition(SqlOp::is_null, std::move(left));
    if (words.skip({"is", "not", "null"}))
        return condition(SqlOp::logical_not, condition(SqlOp::is_null, std::move(left)));
    if (words.skip("in")) return read_in(std::move(left));
    if (words.skip({"not", "in"})) return condition(SqlOp::logical_not, read_in(std::move(left)));
    // Otherwise `a LIKE b` would be refused for the type of `a`.
    for (const std::string_view other : {"between", "like", "ilike", "similar"})
        if (const SqlWords::Word found = words.is_next("not") ? words.after_next() : words.next();
            found.kind == SqlWords::Kind::word && found.text == other)
            words.refuse(found, "a comparison, IN or IS NULL");
    const auto op = take_sign(words, comparison_signs);
    if (!op) return left;
    TypedExpression compared = unified(*op, {std::move(left), read_arithmetic(false)});
    compared.type = SqlType::boolean;
    return compared;
}

TypedExpression SqlExpressionReader::read_in(TypedExpression left) {
    words.expect("(");
    std::vector<TypedExpression> operands = {std::move(left)};
    const bool is_subquery = words.skip("select");
    do operands.push_back(is_subquery ? read_subquery() : read_expression());
    while (!is_subquery && words.skip(","));
    words.expect(")");
    TypedExpression test =
        unified(is_subquery ? SqlOp::in_subquery : SqlOp::in_list, std::move(operands));
    test.type = SqlType::boolean;
    if (is_subquery) {
        test.expression.index = test.expression.operands.back().index;
        test.expression.operands.pop_back();
    }
    return test;
}

TypedExpression SqlExpressionReader::read_arithmetic(bool is_product) {
    const auto operand = [&] { return is_product ? read_factor() : read_arithmetic(true); };
    TypedExpression left = operand();
    while (const auto op =
               is_product ? take_sign(words, product_signs) : take_sign(words, sum_signs))
        left = calculation(*op, std::move(left), operand());
    return left;
}

TypedExpression SqlExpressionReader::read_factor() {
    const SqlWords::Word first = words.next();
    const bool is_negative = words.skip("-");
    const bool is_literal = words.next().kind == SqlWords::Kind::number;
    TypedExpression typed;
    if (is_literal) {
        const auto number =
            fitting((is_negative ? "-" : "") + words.take().text, SqlType::bigint, "a number");
        if (words.is_next(".")) words.refuse("a whole number");
        const bool is_small = std::in_range<std::int32_t>(number.integer());
        typed = argument(number, is_small ? SqlType::integer : SqlType::bigint, first);
    } else {
        typed = read_primary();
    }
    if (words.skip("::")) {
        const auto type = sql_type_named(words.next().text);
        if (!type) words.refuse("a type such as integer, text or interval");
        convert(typed, *type, words.take().text);
        typed.type = *type;
        typed = limited(std::move(typed));
    }
    if (!is_negative || is_literal) return typed;
    if (typed.type == SqlType::unknown) words.refuse(typed.found, "a number after '-'");
    return calculation(SqlOp::subtract, {{.constant = 0}, typed.type, first}, typed);
}

TypedExpression SqlExpressionReader::read_primary() {
    const SqlWords::Word found = words.next();
    if (words.skip("(")) {
        TypedExpression inner = words.skip("select") ? read_subquery() : read_expression();
        words.expect(")");
        return inner;
    }
    if (found.kind == SqlWords::Kind::text)
        return argument(words.take().text, SqlType::unknown, found);
    if (found.kind == SqlWords::Kind::parameter) {
        const std::size_t number = parameter_number(words.take());
        if (number == 0 || number > parameter_count_)
            words.refuse(found,
                         fmt::format("one of the {} parameters that were given", parameter_count_));
        parameters.push_back({number - 1, values.size()});
        return argument(nullptr, SqlType::unknown, found);
    }
    if (found.kind != SqlWords::Kind::word)
        words.refuse("a number, a text, $1, a column, now() or null");
    if (words.skip("null")) return argument(nullptr, SqlType::unknown, found);
    if (words.skip("true") || words.skip("false"))
        return argument(found.text == "true" ? 1 : 0, SqlType::boolean, found);
    if (words.skip("current_timestamp")) return {{SqlOp::now}, SqlType::time, found, found.text};
    if (words.after_next().kind == SqlWords::Kind::text && words.skip("interval"))
        return argument(fitting(words.take().text, SqlType::interval, "interval"),
                        SqlType::interval, found);
    if (words.skip({found.text, "("})) return read_function(found);
    return read_column_value();
}

TypedExpression SqlExpressionReader::read_function(const SqlWords::Word& found) {
    const auto known = std::ranges::find(sql_functions, found.text, &NamedOp::first);
    if (known == sql_functions.end())
        words.refuse(found,
                     "now, coalesce, greatest, least, count, sum, min, max or gen_random_uuid");
    const SqlOp op = known->second;
    TypedExpression call{{op}, op == SqlOp::now ? SqlType::time : SqlType::text};
    if (op >= SqlOp::count) {
        if (!std::exchange(context.has_aggregates, false))
            words.refuse(found, "an aggregate only in a select list");
        TypedExpression operand = op == SqlOp::count && words.skip("*")
                                      ? TypedExpression{{.constant = 1}, SqlType::integer}
                                      : read_expression();
        context.has_aggregates = true;
        if (op == SqlOp::sum) convert(operand, SqlType::bigint, "sum");
        call = unified(op, {std::move(operand)});
        if (op <= SqlOp::sum) call.type = SqlType::bigint;
    } else if (op >= SqlOp::coalesce) {
        std::vector<TypedExpression> operands;
        do operands.push_back(read_expression());
        while (words.skip(","));
        call = unified(op, std::move(operands));
    }
    words.expect(")");
    call.found = found;
    call.name = found.text;
    return call;
}

TypedExpression SqlExpressionReader::read_column_value() {
    const SqlWords::Word found = words.next();
    if (!context.table) words.refuse("a number, a text, $1, now() or null");
    const model::database::Table& table = tables.schema.tables[*context.table];
    const bool is_excluded = context.has_excluded && words.skip({"excluded", "."});
    const bool is_qualified = is_excluded || words.skip({table.name, "."});
    const std::size_t column = index(read_column(*context.table));
    // PostgreSQL finds such a name ambiguous.
    if (context.has_excluded && !is_qualified)
        words.refuse(found, fmt::format("{0}.{1} or excluded.{1}", table.name, found.text));
    return {{is_excluded ? SqlOp::excluded : SqlOp::column, {}, static_cast<std::uint32_t>(column)},
            tables.traits[*context.table][column].type,
            found,
            table.columns[column].name};
}

TypedExpression SqlExpressionReader::argument(model::database::Value value, SqlType type,
                                              const SqlWords::Word& found) {
    values.push_back(std::move(value));
    return {{SqlOp::argument, {}, static_cast<std::uint32_t>(values.size() - 1)}, type, found};
}

TypedExpression SqlExpressionReader::calculation(SqlOp op, TypedExpression left,
                                                 TypedExpression right) {
    using enum SqlType;
    if (++operators_ > most_operators)
        words.refuse(fmt::format("a statement of {} operators", most_operators));
    const auto infer = [&](TypedExpression& operand, SqlType other) {
        if (operand.type != unknown) return;
        if (other == unknown)
            words.refuse(operand.found, "a value with a type, such as $1::integer");
        convert(operand,
                other == time && op == SqlOp::add            ? interval
                : other == interval && op == SqlOp::multiply ? bigint
                                                             : other,
                "a calculation");
    };
    infer(left, right.type);
    infer(right, left.type);
    SqlType type = result_type(op, left.type, right.type);
    if (type == unknown && tables.client == SqlClient::cpp && !is_text(left.type) &&
        !is_text(right.type))
        type = left.type;
    if (type == unknown)
        words.refuse(
            right.found,
            fmt::format("arithmetic on numbers, or on times and intervals, but not on {} and {}",
                        name_of(left.type), name_of(right.type)));
    return limited(
        {{op, {std::move(left.expression), std::move(right.expression)}}, type, left.found});
}

TypedExpression SqlExpressionReader::limited(TypedExpression typed) const {
    if (const auto largest = largest_of(typed.type); largest && tables.client == SqlClient::script)
        typed.expression = {SqlOp::within, {std::move(typed.expression)}, 0, *largest};
    return typed;
}

void SqlExpressionReader::convert(TypedExpression& typed, SqlType type, std::string_view name) {
    const bool is_argument = typed.expression.op == SqlOp::argument;
    if (is_argument &&
        (typed.type == SqlType::unknown || (is_text(type) && !is_text(typed.type)))) {
        model::database::Value& value = values[typed.expression.index];
        if (typed.type == SqlType::boolean && value.is_integer()) value = typed.found.text;
        value = fitting(value, type, name);
        const auto use =
            std::ranges::find(parameters, typed.expression.index, &ParameterUse::value);
        if (use != parameters.end()) *use = {use->parameter, use->value, type, std::string(name)};
        typed.type = type;
        return;
    }
    const bool fits = is_text(type) == is_text(typed.type) &&
                      (type == typed.type || is_text(type) || tables.client == SqlClient::cpp ||
                       (is_number(type) && is_number(typed.type)));
    if (!fits)
        words.refuse(typed.found, fmt::format("a value of the type {} for {}, and not of {}",
                                              name_of(type), name, name_of(typed.type)));
}

TypedExpression SqlExpressionReader::unified(SqlOp op, std::vector<TypedExpression> operands) {
    // A column or a calculation decides the type, and a literal only if there is nothing else.
    const TypedExpression decisive =
        *std::ranges::max_element(operands, {}, [](const TypedExpression& each) {
            return std::pair(each.expression.op != SqlOp::argument, each.type != SqlType::unknown);
        });
    TypedExpression result{{op},
                           decisive.type == SqlType::unknown ? SqlType::text : decisive.type,
                           operands.front().found};
    for (TypedExpression& each : operands) {
        convert(each, result.type, decisive.name);
        if (is_number(result.type) && is_number(each.type))
            result.type = std::max(result.type, each.type);
        result.expression.operands.push_back(std::move(each.expression));
    }
    return result;
}

}  // namespace redeliver::own
