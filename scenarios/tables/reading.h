#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/time.h"

namespace redeliver::scenarios::tables {

inline constexpr std::int64_t billion = 1'000'000'000;

/// A number, duration or time parsed from one cell.
struct Reading {
    enum class Is : std::uint8_t {
        plain,   ///< A number without a unit. `amount` is in billionths.
        length,  ///< A duration with a unit, such as `250 ms` or `1.5s`.
        clock,   ///< `08:15:30`, which is either a time of day or a duration.
        moment   ///< A timestamp with a date. `amount` counts from 1970.
    } is = Is::plain;
    std::int64_t amount = 0;  ///< In microseconds, or in billionths for a plain number.
    /// The thousands separator of a plain number, such as the comma in `8,306.32`. Every kind of
    /// space is stored as ' '.
    char thousands = '\0';
    /// The number's only point or comma, if it could be a thousands separator. For example, `1.250`
    /// could mean 1.25 or 1250.
    char unclear = '\0';
    bool has_decimals = false;
};

/// Whether a date such as 01/02/2026 starts with the day or the month. This differs by country.
enum class DateOrder : std::uint8_t { unknown, day_first, month_first };

/// Parses a cell such as `0.25`, `0,25`, `8,306.32`, `8.3E+03`, `250ms`, `8:15`, `08:15:30.5`,
/// `8:15 PM`, `2026-01-05T08:15:30+01:00`, `05.01.2026 08:15` or `5 Jan 2026`. Returns nullopt for
/// anything else. If `order` is unknown, 01/02/2026 is read month first, which is enough to
/// recognize it as a date.
std::optional<Reading> read_time(std::string_view cell, DateOrder order = DateOrder::unknown);

/// Infers the date order from one cell: 13/02/2026 must be day first, and 01/02/2026 gives
/// `unknown`. Returns nullopt if the cell does not start like these, as with an ISO date or a
/// number.
std::optional<DateOrder> order_shown_by(std::string_view cell);

/// The length of a unit such as `ms`, `Seconds` or `min`. Returns nullopt for other text.
std::optional<sim::Duration> unit_named(std::string_view text);

/// Converts a plain number, given in billionths of `unit`, to a duration.
sim::Duration in_unit(std::int64_t billionths, sim::Duration unit);

}  // namespace redeliver::scenarios::tables
