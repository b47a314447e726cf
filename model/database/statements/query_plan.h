#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "model/database/rows/schema.h"
#include "model/database/statements/statements.h"

namespace redeliver::model::database {

/// What is known about a statement without reading any row. The plan depends on which constants are
/// null, but not on their other values.
struct QueryPlan {
    /// The first unique key for which the WHERE clause has `column = constant` on every column.
    struct Lookup {
        KeyId key{};
        std::uint8_t columns = 0;
        /// For each column of the key, the index of its condition in the WHERE clause.
        std::array<std::uint32_t, max_key_columns> conditions = {};
    };
    std::optional<Lookup> lookup = {};

    std::uint64_t touched = 0;  ///< A bit mask of the columns that an UPDATE sets.
    bool touches_a_key = false;
    bool adds_to_a_column = false;
    /// An INSERT or UPDATE puts null in a NOT NULL column.
    bool nulls_a_required_column = false;
};

/// Checks and plans a statement. One that does not fit the schema stops the trial with a harness
/// error: see statement_check.h.
QueryPlan plan_of(const Schema& schema, const Statement& statement);

}  // namespace redeliver::model::database
