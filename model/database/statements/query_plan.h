#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "model/database/rows/schema.h"
#include "model/database/statements/statements.h"

namespace redeliver::model::database {

/// What can be told of a statement without looking at any row. Of its constants it depends only on
/// which are null.
struct QueryPlan {
    /// The first unique key all of whose columns are fixed to constants by `eq`.
    struct Lookup {
        KeyId key{};
        std::uint8_t columns = 0;
        std::array<std::uint32_t, max_key_columns> conditions = {};  ///< Which fixes each.
    };
    std::optional<Lookup> lookup = {};

    std::uint64_t touched = 0;  ///< The columns that an update sets, a bit each.
    bool touches_a_key = false;
    bool adds_to_a_column = false;
    bool nulls_a_required_column = false;  ///< Of an insert too.
};

/// A statement that does not fit the schema is a harness error: see statement_check.h.
QueryPlan plan_of(const Schema& schema, const Statement& statement);

}  // namespace redeliver::model::database
