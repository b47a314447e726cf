#pragma once

#include <string_view>

#include "model/database/rows/schema.h"
#include "model/database/rows/value.h"
#include "scenarios/own/sql_words.h"

/// The terms that both a column's DEFAULT and a statement can have.
namespace redeliver::own {

/// Takes `now()` or `current_timestamp` if it comes next. The model has no time as text, so it is
/// refused for a text column.
inline bool skip_now(SqlWords& words, const model::database::Column& column) {
    const SqlWords::Word& found = words.next();
    if (!words.skip({"now", "(", ")"}) && !words.skip("current_timestamp")) return false;
    if (column.type == model::database::Type::text) words.refuse(found, "a text for a text column");
    return true;
}

/// `true` or `false`. As in PostgreSQL, a text column stores the word.
inline model::database::Value boolean_for(std::string_view word,
                                          const model::database::Column& column) {
    if (column.type == model::database::Type::text) return word;
    return word == "true" ? 1 : 0;
}

}  // namespace redeliver::own
