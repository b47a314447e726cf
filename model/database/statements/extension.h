#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "model/database/statements/expression.h"
#include "model/database/statements/statements.h"

/// The parts of a statement that need expressions. A statement without them takes a faster path.
namespace redeliver::model::database {

/// A SELECT of one column inside another statement. It runs once, before that statement.
struct Subquery {
    Select select;
    std::optional<Expression> where = {};
    std::optional<Expression> limit = {};
    Expression output = {};
};

struct ComputedAssignment {
    ColumnId column;
    Expression value;
};

struct Clauses {
    /// A subquery may refer only to those before it.
    std::vector<Subquery> subqueries = {};
    /// Must be true besides the statement's own conditions. For an INSERT, it is the condition of
    /// DO UPDATE.
    std::optional<Expression> where = {};
    /// The rows of an INSERT. Columns beyond the end of a row come from Insert::row.
    std::vector<std::vector<Expression>> rows = {};
    /// The assignments of DO UPDATE, or those of an UPDATE. Update::set then only says which
    /// columns change.
    std::vector<ComputedAssignment> set = {};
    /// The key that ON CONFLICT names. A conflict on another key is an error.
    std::optional<KeyId> conflict_target = {};
    /// No written row may make one of these false.
    std::vector<Expression> checks = {};
    /// The select list, or RETURNING. Empty if a SELECT returns whole rows.
    std::vector<Expression> outputs = {};
};

struct Extension {
    std::shared_ptr<const Clauses> clauses;
    std::vector<Value> arguments;
};

}  // namespace redeliver::model::database
