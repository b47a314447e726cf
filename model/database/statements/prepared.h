#pragma once

#include <array>
#include <cstddef>
#include <span>

#include "model/database/rows/schema.h"
#include "model/database/rows/value.h"
#include "model/database/statements/query_plan.h"
#include "model/database/statements/statements.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

/// A prepared statement: it is checked and planned once, and executed many times with different
/// parameter values. It behaves exactly like the statement with those values as constants.
class Prepared {
public:
    static constexpr std::size_t max_parameters = 4;

    /// `schema` must be the server's own Schema object. Parameters are numbered from 1, and each
    /// must occur once.
    Prepared(const Schema& schema, Statement statement);
    Prepared(const Prepared&) = delete;
    Prepared& operator=(const Prepared&) = delete;

    /// Sets the parameters. Each value must be non-null and have its column's type, or the trial
    /// stops with a harness error.
    void bind(std::span<const Value> values) {
        sim::ensure(values.size() == count_, "a value is bound to each parameter");
        for (std::size_t place = 0; place < values.size(); ++place) {
            Value& bound = *parameters_[place];
            sim::ensure(bound.is_integer() ? values[place].is_integer() : values[place].is_text(),
                        "a parameter has the type of its column");
            bound = values[place];
        }
    }

    const Schema& schema() const { return schema_; }
    /// Returns the statement with the values that were bound last.
    const Statement& statement() const { return statement_; }
    const QueryPlan& plan() const { return plan_; }

private:
    void find_parameters(TableId table, Conditions& where);
    void note_if_parameter(TableId table, std::size_t column, Term& term);

    const Schema& schema_;
    Statement statement_;
    QueryPlan plan_;
    /// Pointers to the constants in `statement_` that `bind` overwrites.
    std::array<Value*, max_parameters> parameters_{};
    std::size_t count_ = 0;
};

}  // namespace redeliver::model::database
