#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "model/database/rows/results.h"
#include "model/database/rows/schema.h"
#include "model/database/statements/expression.h"
#include "model/database/statements/statements.h"
#include "sim/time.h"

namespace redeliver::model::database {

/// A term as a value for one row. `own` is the column's present value, used by `plus`; nothing
/// comes back if the number would leave the 64 bits (PostgreSQL: numeric_value_out_of_range).
std::optional<Value> evaluate(const Term& term, const Value* own, sim::WallTime transaction_began);

/// The same for a term that needs no row. A time beyond 64 bits is a harness error.
[[gnu::noinline]] Value present_value(const Term& term, sim::WallTime transaction_began);

/// The conditions of one statement, ready to be put to many rows. Refers to them, so they must
/// outlive it.
class Filter {
public:
    /// Unless `test` is null, it must be true of a row too. It is evaluated in `scope`.
    Filter(const Conditions& conditions, sim::WallTime transaction_began,
           const Expression* test = nullptr, Scope* scope = nullptr)
        : conditions_(conditions.data(), conditions.size()),
          began_(transaction_began),
          test_(test),
          scope_(scope) {
        // A time beyond 64 bits is noticed whether or not a row is there to be compared.
        for (const Condition& condition : conditions_)
            if (condition.value.source != Term::Source::constant) value_of(condition);
    }

    std::span<const Condition> conditions() const { return conditions_; }
    Scope& scope() const { return *scope_; }

    /// Whether every condition is true of a row.
    bool matches(const Value* row) const;

    /// The columns that some condition fixes by `eq`, a bit each.
    std::uint64_t fixed_columns() const;
    /// What it fixes such a column to.
    Value fixed_value(ColumnId column) const;

    /// The numbers a column may have, as far as the conditions bound it: both ends included.
    struct Range {
        std::int64_t least;
        std::int64_t greatest;
        bool bounded;  ///< By anything at all: nulls are then left out.
    };
    Range range(ColumnId column) const;

private:
    Value value_of(const Condition& condition) const {
        return present_value(condition.value, began_);
    }
    bool is_true(const Condition& condition, const Value& value) const;
    [[gnu::noinline]] bool passes_test(const Value* row) const;
    [[gnu::noinline]] Truth holds(const Condition& condition, const Value& value) const;

    std::span<const Condition> conditions_;
    sim::WallTime began_;
    const Expression* test_;
    Scope* scope_;
};

}  // namespace redeliver::model::database
