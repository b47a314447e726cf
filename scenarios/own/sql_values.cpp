#include "scenarios/own/sql_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <stdexcept>
#include <string>
#include <utility>

#include "scenarios/json/printable.h"
#include "sim/time.h"

namespace redeliver::own {

namespace {

using namespace std::chrono_literals;

/// The first name of each type is the one that errors use.
constexpr auto type_names =
    std::to_array<std::pair<std::string_view, SqlType>>({{"bigint", SqlType::bigint},
                                                         {"integer", SqlType::integer},
                                                         {"int", SqlType::integer},
                                                         {"smallint", SqlType::smallint},
                                                         {"boolean", SqlType::boolean},
                                                         {"timestamptz", SqlType::time},
                                                         {"timestamp", SqlType::time},
                                                         {"interval", SqlType::interval},
                                                         {"text", SqlType::text},
                                                         {"varchar", SqlType::text},
                                                         {"char", SqlType::text},
                                                         {"uuid", SqlType::text},
                                                         {"jsonb", SqlType::json},
                                                         {"json", SqlType::json},
                                                         {"unknown", SqlType::unknown}});

constexpr auto interval_units =
    std::to_array<std::pair<std::string_view, sim::Duration>>({{"microsecond", 1us},
                                                               {"millisecond", 1ms},
                                                               {"m", 1min},
                                                               {"second", 1s},
                                                               {"sec", 1s},
                                                               {"minute", 1min},
                                                               {"min", 1min},
                                                               {"hour", 1h},
                                                               {"h", 1h},
                                                               {"day", 24h}});

/// Takes the number at the start off the text.
std::optional<std::int64_t> take_number(std::string_view& text) {
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc()) return {};
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    return number;
}

/// Parses an interval such as `30 seconds`.
std::optional<std::int64_t> interval_in(std::string_view text) {
    const auto amount = take_number(text);
    if (text.starts_with(' ')) text.remove_prefix(1);
    if (text == "ms") text = "millisecond";
    if (text == "s") text = "second";
    if (text.ends_with('s')) text.remove_suffix(1);
    const auto unit =
        std::ranges::find(interval_units, text, [](const auto& each) { return each.first; });
    if (!amount || unit == interval_units.end()) return {};
    // The smallest duration is out of range too, because it cannot be negated.
    const std::int64_t most = sim::Duration::max() / unit->second;
    if (*amount > most || *amount < -most) return {};
    return (*amount * unit->second).count();
}

/// Parses a time in UTC, such as `2026-01-01T00:00:02.057Z` or `2026-01-01 00:00:02+00`.
std::optional<std::int64_t> time_in(std::string_view text) {
    for (const std::string_view zone : {"Z", "+00:00", "+00"})
        if (text.ends_with(zone)) text.remove_suffix(zone.size());
    constexpr std::string_view midnight = "0000-00-00T00:00:00.000000";
    constexpr std::size_t date_size = 10;
    if (text.size() < date_size || text.size() > midnight.size()) return {};
    std::string whole = std::string(text).append(midnight.substr(text.size()));
    if (whole[date_size] == ' ') whole[date_size] = 'T';
    if (!std::ranges::equal(whole, midnight, [](char found, char wanted) {
            return wanted == '0' ? found >= '0' && found <= '9' : found == wanted;
        }))
        return {};
    const auto field = [&](std::size_t at, std::size_t size) {
        return std::stoi(whole.substr(at, size));
    };
    const auto date = std::chrono::year{field(0, 4)} / field(5, 2) / field(8, 2);
    if (!date.ok()) return {};
    return (std::chrono::sys_days(date).time_since_epoch() + field(11, 2) * 1h +
            field(14, 2) * 1min + field(17, 2) * 1s + field(20, 6) * 1us)
        .count();
}

std::optional<std::int64_t> boolean_in(std::string_view text) {
    if (text == "true" || text == "t" || text == "1") return 1;
    if (text == "false" || text == "f" || text == "0") return 0;
    return {};
}

}  // namespace

std::optional<SqlType> sql_type_named(std::string_view name) {
    for (const auto& [each, type] : type_names)
        if (each == name && type != SqlType::unknown) return type;
    return {};
}

std::string_view name_of(SqlType type) {
    return std::ranges::find(type_names, type, [](const auto& each) { return each.second; })->first;
}

std::optional<std::int64_t> largest_of(SqlType type) {
    if (type == SqlType::smallint) return 0x7fff;
    if (type == SqlType::integer) return 0x7fff'ffff;
    return {};
}

model::database::Value fitting(const model::database::Value& value, SqlType type,
                               std::string_view column) {
    if (value.is_null()) return value;
    if (is_text(type) || type == SqlType::unknown)
        return value.is_text() ? value : model::database::Value(std::to_string(value.integer()));
    if (value.is_integer()) return value;
    std::string_view rest = value.text();
    const auto number = type == SqlType::time       ? time_in(rest)
                        : type == SqlType::interval ? interval_in(rest)
                        : type == SqlType::boolean  ? boolean_in(rest)
                                                    : take_number(rest);
    if (number && (rest.empty() || !is_number(type))) return *number;
    throw std::logic_error(fmt::format(
        "SQL: found '{}' for {}, which holds {}", scenarios::printable(value.text(), 60), column,
        type == SqlType::time       ? "times in UTC, such as 2026-01-01T00:00:00Z"
        : type == SqlType::interval ? "intervals, such as 30 seconds"
        : type == SqlType::boolean  ? "true or false"
                                    : "whole numbers"));
}

}  // namespace redeliver::own
