#include "model/database/statements/filter.h"

#include <algorithm>
#include <limits>

#include "sim/ensure.h"

namespace redeliver::model::database {

namespace {

using Numbers = std::numeric_limits<std::int64_t>;

Truth truth(bool is_so) { return is_so ? Truth::yes : Truth::no; }

Truth negation(Truth truth_value) {
    if (truth_value == Truth::unknown) return Truth::unknown;
    return truth(truth_value == Truth::no);
}

// SQL's `value in (list)`: unknown, not false, if nothing in the list equals but something is null.
Truth is_in(const Value& value, const std::vector<Value>& list) {
    Truth found = Truth::no;
    for (const Value& wanted : list) {
        const Truth same = equals(value, wanted);
        if (same == Truth::yes) return Truth::yes;
        if (same == Truth::unknown) found = Truth::unknown;
    }
    return found;
}

}  // namespace

std::optional<Value> evaluate(const Term& term, const Value* own, sim::WallTime transaction_began) {
    if (term.source == Term::Source::constant) return term.constant;
    std::int64_t base = transaction_began.time_since_epoch().count();
    if (term.source == Term::Source::own_column) {
        sim::ensure(own != nullptr, "only an assignment refers to its own column");
        if (own->is_null()) return Value{};
        base = own->integer();
    }
    std::int64_t sum = 0;
    if (__builtin_add_overflow(base, term.constant.integer(), &sum)) return std::nullopt;
    return Value{term.resolution == 1 ? sum : rounded_time(sum, term.resolution)};
}

Value present_value(const Term& term, sim::WallTime transaction_began) {
    if (term.source == Term::Source::constant) return term.constant;
    const std::optional<Value> time = evaluate(term, nullptr, transaction_began);
    sim::ensure(time.has_value(), "a time stays within 64 bits");
    return *time;
}

bool Filter::matches(const Value* row) const {
    for (const Condition& condition : conditions_)
        if (!is_true(condition, row[index(condition.column)])) return false;
    return test_ == nullptr || passes_test(row);
}

bool Filter::passes_test(const Value* row) const {
    scope_->row = row;
    return evaluate(*test_, *scope_) == Value(1);
}

// Statements are checked, so that values which are compared have one type, or are null.
bool Filter::is_true(const Condition& condition, const Value& value) const {
    const Value& constant = condition.value.constant;
    if (condition.value.source == Term::Source::constant) {
        if (condition.comparison == Comparison::eq) return value == constant && !value.is_null();
        if (condition.comparison == Comparison::ne)
            return value != constant && !value.is_null() && !constant.is_null();
    }
    return holds(condition, value) == Truth::yes;
}

std::uint64_t Filter::fixed_columns() const {
    std::uint64_t fixed = 0;
    for (const Condition& condition : conditions_)
        if (condition.comparison == Comparison::eq)
            fixed |= std::uint64_t{1} << index(condition.column);
    return fixed;
}

Value Filter::fixed_value(ColumnId column) const {
    const auto found = std::ranges::find_if(conditions_, [column](const Condition& condition) {
        return condition.column == column && condition.comparison == Comparison::eq;
    });
    sim::ensure(found != conditions_.end(), "a condition fixes the column");
    return value_of(*found);
}

Filter::Range Filter::range(ColumnId column) const {
    Range range{.least = Numbers::min(), .greatest = Numbers::max(), .bounded = false};
    for (const Condition& bound : conditions_) {
        if (bound.column != column || !bound.value.constant.is_integer()) continue;
        const std::int64_t number = value_of(bound).integer();
        const bool from = bound.comparison == Comparison::gt || bound.comparison == Comparison::ge;
        const bool to = bound.comparison == Comparison::lt || bound.comparison == Comparison::le;
        const bool exactly = bound.comparison == Comparison::eq;
        if (from || exactly) range.least = std::max(range.least, number);
        if (to || exactly) range.greatest = std::min(range.greatest, number);
        if (from || to || exactly) range.bounded = true;
    }
    return range;
}

Truth Filter::holds(const Condition& condition, const Value& value) const {
    const bool is_constant = condition.value.source == Term::Source::constant;
    const Value computed = is_constant ? Value{} : value_of(condition);
    const Value& other = is_constant ? condition.value.constant : computed;
    switch (condition.comparison) {
    case Comparison::eq: return equals(value, other);
    case Comparison::ne: return negation(equals(value, other));
    case Comparison::lt: return less_than(value, other);
    case Comparison::gt: return less_than(other, value);
    case Comparison::le: return negation(less_than(other, value));
    case Comparison::ge: return negation(less_than(value, other));
    case Comparison::is_null: return truth(value.is_null());
    case Comparison::is_not_null: return truth(!value.is_null());
    case Comparison::in: return is_in(value, condition.list);
    }
    sim::ensure(false, "the comparison is one of the enumeration's");
    return Truth::unknown;
}

}  // namespace redeliver::model::database
