// Turns a parsed statement into the model's Statement, and fills in its parameters.

#include "scenarios/own/sql_binding.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace redeliver::own {

namespace database = model::database;

namespace {

using database::Expression;
using Source = database::Term::Source;
using Clause = Binding::Clause;

/// Whether the parameters alone decide the expression's value.
bool is_fixed(const Expression& expression) {
    return !uses(expression, Expression::Op::column, Expression::Op::in_subquery);
}

/// The expression as a Term, if it is a fixed value, or `now()` or the column `own` plus one.
std::optional<Binding> as_term(const Expression& expression, Clause clause, std::size_t term,
                               std::optional<database::ColumnId> own = {}) {
    using enum Expression::Op;
    if (is_fixed(expression)) return Binding{clause, term, 0, Source::constant, expression};
    if (expression.op == now) return Binding{clause, term, 0, Source::now, {.constant = 0}};
    if ((expression.op != add && expression.op != subtract) || !is_fixed(expression.operands[1]))
        return {};
    const Expression& base = expression.operands[0];
    if (base.op != now && (base.op != column || !own || base.index != index(*own))) return {};
    return Binding{clause,
                   term,
                   0,
                   base.op == now ? Source::now : Source::own_column,
                   {expression.op, {{.constant = 0}, expression.operands[1]}}};
}

/// Adds the test to `where` and returns true, if a Condition can express it.
bool add_condition(const Expression& test, database::Conditions& where,
                   std::vector<Binding>& bindings) {
    using enum Expression::Op;
    const bool is_not_null = test.op == logical_not && test.operands[0].op == is_null;
    const std::vector<Expression>& operands = (is_not_null ? test.operands[0] : test).operands;
    if (operands.empty() || operands[0].op != column) return false;
    const auto id = static_cast<database::ColumnId>(operands[0].index);
    if (is_not_null || test.op == is_null) {
        where.push_back(is_not_null ? database::is_not_null(id) : database::is_null(id));
    } else if (test.op == in_list && std::all_of(operands.begin() + 1, operands.end(), is_fixed)) {
        for (std::size_t item = 1; item < operands.size(); ++item)
            bindings.push_back(
                {Clause::list, where.size(), item - 1, Source::constant, operands[item]});
        where.push_back(database::in(id, std::vector<database::Value>(operands.size() - 1)));
    } else {
        const auto term = test.op >= eq && test.op <= ge
                              ? as_term(operands[1], Clause::where, where.size())
                              : std::nullopt;
        if (!term) return false;
        bindings.push_back(*term);
        // Both enumerations list the comparisons in the same order.
        where.push_back({id, static_cast<database::Comparison>(std::to_underlying(test.op) -
                                                               std::to_underlying(eq))});
    }
    return true;
}

void simplify_where(std::optional<Expression>& test, database::Conditions& where,
                    std::vector<Binding>& bindings) {
    if (!test) return;
    if (test->op != Expression::Op::logical_and)
        test = Expression{Expression::Op::logical_and, {*test}};
    std::vector<Expression> rest;
    for (const Expression& each : test->operands)
        if (!add_condition(each, where, bindings)) rest.push_back(each);
    test->operands = std::move(rest);
    if (test->operands.empty()) test.reset();
}

/// The bindings of all written values, if each is a Term.
std::optional<std::vector<Binding>> written_terms(const database::Clauses& clauses) {
    std::vector<std::optional<Binding>> terms;
    for (const std::vector<Expression>& row : clauses.rows)
        for (const Expression& value : row)
            terms.push_back(as_term(value, Clause::values, terms.size()));
    for (const auto& [column, value] : clauses.set)
        terms.push_back(as_term(value, Clause::set, terms.size(), column));
    std::vector<Binding> all;
    for (const std::optional<Binding>& term : terms) {
        if (!term) return {};
        all.push_back(*term);
    }
    return all;
}

void fit_to_column(Expression& value, const ColumnTraits& traits) {
    using enum Expression::Op;
    if (traits.resolution != 1) value = {rounded, {std::move(value)}, 0, traits.resolution};
    if (traits.most)
        value = {is_text(traits.type) ? no_longer : within, {std::move(value)}, 0, *traits.most};
}

/// Makes a written term fit its column. A value that is too long or too large throws, because the
/// model checks that only in an Extension.
void fit_to_column(database::Term& term, const Tables& tables, std::size_t table,
                   std::size_t column) {
    const ColumnTraits& traits = tables.traits[table][column];
    term.resolution = traits.resolution;
    database::Value& value = term.constant;
    if (term.source != Source::constant || value.is_null()) return;
    if (traits.resolution != 1) value = database::rounded_time(value.integer(), traits.resolution);
    if (!traits.most) return;
    const std::int64_t most = *traits.most;
    const std::int64_t size =
        value.is_text() ? database::characters_in(value.text()) : value.integer();
    if (size >= -most - 1 && size <= most) return;
    const std::string& name = tables.schema.tables[table].columns[column].name;
    if (value.is_text())
        throw std::logic_error(fmt::format("SQL: found a text of {} letters for {}, which takes {}",
                                           size, name, most));
    throw std::logic_error(
        fmt::format("SQL: found {} for {}, which takes {} to {}", size, name, -most - 1, most));
}

/// Null for a statement that has no WHERE clause.
database::Conditions* conditions_of(database::AnyStatement& statement) {
    if (auto* const select = std::get_if<database::Select>(&statement)) return &select->where;
    if (auto* const update = std::get_if<database::Update>(&statement)) return &update->where;
    auto* const removal = std::get_if<database::Delete>(&statement);
    return removal == nullptr ? nullptr : &removal->where;
}

void bind(const Binding& binding, database::Value value, Query& query, const Tables& tables) {
    database::AnyStatement& statement = query.statement;
    const auto set = [&](database::Term& term) -> database::Term& {
        term.source = value.is_null() ? Source::constant : binding.source;
        term.constant = std::move(value);
        return term;
    };
    switch (binding.clause) {
    case Clause::values:
        return fit_to_column(set(std::get<database::Insert>(statement).row[binding.term]), tables,
                             query.form->table, binding.term);
    case Clause::set: {
        database::Assignment& assignment = std::get<database::Update>(statement).set[binding.term];
        return fit_to_column(set(assignment.value), tables, query.form->table,
                             index(assignment.column));
    }
    case Clause::where: set((*conditions_of(statement))[binding.term].value); break;
    case Clause::list:
        (*conditions_of(statement))[binding.term].list[binding.item] = std::move(value);
        break;
    case Clause::limit:
        std::get<database::Select>(statement).limit =
            value.is_null() ? database::Select::unlimited
                            : static_cast<std::size_t>(std::max<std::int64_t>(0, value.integer()));
    }
}

}  // namespace

void simplify(database::Statement& statement, database::Clauses clauses,
              const std::optional<Expression>& limit, const Tables& tables, QueryForm& form) {
    using enum Expression::Op;
    if (database::Conditions* const where = conditions_of(statement))
        simplify_where(clauses.where, *where, form.bindings);
    if (limit) {
        if (!is_fixed(*limit))
            throw std::logic_error("SQL: a LIMIT must be a number or a parameter");
        form.bindings.push_back({.clause = Clause::limit, .amount = *limit});
    }
    const auto is_plain = [](const Expression& output) {
        return output.op == column || output.op == constant ||
               (output.op == count && output.operands[0].op == constant);
    };
    if (std::holds_alternative<database::Select>(statement) &&
        std::ranges::all_of(clauses.outputs, is_plain))
        form.outputs = std::exchange(clauses.outputs, {});
    const auto terms = written_terms(clauses);
    const bool writes = !clauses.rows.empty() || !clauses.set.empty();
    // Only an Extension gives a script the error that PostgreSQL has for a value that does not fit.
    if (terms && (!writes || tables.client == SqlClient::cpp) && clauses.subqueries.empty() &&
        !clauses.where && clauses.rows.size() <= 1 && !clauses.conflict_target &&
        clauses.checks.empty() && clauses.outputs.empty()) {
        form.bindings.insert(form.bindings.end(), terms->begin(), terms->end());
        return;
    }
    const std::vector<ColumnTraits>& columns = tables.traits[form.table];
    for (std::vector<Expression>& row : clauses.rows)
        for (std::size_t each = 0; each < row.size(); ++each)
            fit_to_column(row[each], columns[each]);
    for (database::ComputedAssignment& each : clauses.set)
        fit_to_column(each.value, columns[index(each.column)]);
    form.clauses = std::make_shared<const database::Clauses>(std::move(clauses));
}

void rebind(Query& query, const Tables& tables, std::span<const database::Value> parameters) {
    const QueryForm& form = *query.form;
    for (const ParameterUse& use : form.parameters)
        query.values[use.value] = fitting(parameters[use.parameter], use.type, use.column);
    database::Scope scope{.arguments = query.values};
    for (const Binding& binding : form.bindings)
        bind(binding, evaluate(binding.amount, scope), query, tables);
    if (scope.error != database::SqlState::ok)
        throw std::logic_error(
            fmt::format("SQL: a calculation on the parameters ends with {}", name(scope.error)));
    if (form.clauses)
        query.statement.extension = std::make_shared<const database::Extension>(
            database::Extension{form.clauses, query.values});
}

}  // namespace redeliver::own
