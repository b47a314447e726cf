#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "model/database/rows/value.h"

namespace redeliver::own {

/// The type of a column or an expression. A quoted literal, a parameter and NULL are `unknown`
/// until their place in the statement decides. The number types are ordered by size.
enum class SqlType : std::uint8_t {
    unknown,
    smallint,
    integer,
    bigint,
    boolean,
    time,
    interval,
    text,
    json
};

constexpr bool is_number(SqlType type) {
    return type >= SqlType::smallint && type <= SqlType::bigint;
}
constexpr bool is_text(SqlType type) { return type >= SqlType::text; }

/// The type with this name in SQL, such as `timestamptz`.
std::optional<SqlType> sql_type_named(std::string_view name);
std::string_view name_of(SqlType type);
/// The largest number of a type that has fewer than 64 bits.
std::optional<std::int64_t> largest_of(SqlType type);

/// Converts a literal or a parameter to the type, as PostgreSQL does. Throws a std::logic_error
/// that names `column` if that is not possible.
model::database::Value fitting(const model::database::Value& value, SqlType type,
                               std::string_view column);

}  // namespace redeliver::own
