#pragma once

#include <string_view>

#include "model/database/rows/schema.h"
#include "model/database/rows/value.h"
#include "scenarios/own/sql_words.h"

/// Parsing helpers for the expressions that can appear both in a column's DEFAULT and in a
/// statement.
namespace redeliver::own {

/// Consumes `now()` or `current_timestamp` if it comes next. Throws for a text column, because the
/// model cannot store a time as text.
inline bool skip_now(SqlWords& words, const model::database::Column& column) {
    const SqlWords::Word& found = words.next();
    if (!words.skip({"now", "(", ")"}) && !words.skip("current_timestamp")) return false;
    if (column.type == model::database::Type::text) words.refuse(found, "a text for a text column");
    return true;
}

/// The value that `true` or `false` has in this column: 1 or 0, or the word itself in a text
/// column, as in PostgreSQL.
inline model::database::Value boolean_for(std::string_view word,
                                          const model::database::Column& column) {
    if (column.type == model::database::Type::text) return word;
    return word == "true" ? 1 : 0;
}

}  // namespace redeliver::own
