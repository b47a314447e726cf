#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "model/database/rows/results.h"
#include "model/database/rows/schema.h"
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
    Filter(const Conditions& conditions, sim::WallTime transaction_began)
        : conditions_(conditions.data(), conditions.size()), began_(transaction_began) {
        // A time beyond 64 bits is noticed whether or not a row is there to be compared.
        for (const Condition& condition : conditions_)
            if (condition.value.source != Term::Source::constant) value_of(condition);
    }

    std::span<const Condition> conditions() const { return conditions_; }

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
    [[gnu::noinline]] Truth holds(const Condition& condition, const Value& value) const;

    std::span<const Condition> conditions_;
    sim::WallTime began_;
};

}  // namespace redeliver::model::database
