#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/time.h"

namespace redeliver::scenarios::tables {

inline constexpr std::int64_t billion = 1'000'000'000;

/// What stands in a cell about time.
struct Reading {
    enum class Is : std::uint8_t {
        plain,   ///< a number that does not say its unit, in billionths of it
        length,  ///< `250 ms`, `1.5s`
        clock,   ///< `08:15:30`: a time of day, or how long something took
        moment   ///< with a date: since 1970
    } is = Is::plain;
    std::int64_t amount = 0;  ///< Microseconds, unless it is plain.
    /// Of a plain number: what parts its thousands, as in `8,306.32`; a blank for any kind of
    /// blank.
    char thousands = '\0';
    /// Its only point or comma, where that may part thousands: nobody knows whether `1.250` alone
    /// is more than a thousand.
    char unclear = '\0';
    bool has_decimals = false;
};

/// Which number of 01/02/2026 is the day; two countries read it as two days.
enum class DateOrder : std::uint8_t { unknown, day_first, month_first };

/// `0.25`, `0,25`, `8,306.32`, `8.3E+03`, `250ms`, `8:15`, `08:15:30.5`, `8:15 PM`,
/// `2026-01-05T08:15:30+01:00`, `05.01.2026 08:15`, `5 Jan 2026`. Nothing for what is no time.
/// While the order is unknown, 01/02/2026 is either day, which is enough to see that it is one.
std::optional<Reading> read_time(std::string_view cell, DateOrder order = DateOrder::unknown);

/// What is known of the order from one cell: a 13th is no month. Nothing for a date that can be
/// read in one way only, and for what is none.
std::optional<DateOrder> order_shown_by(std::string_view cell);

/// Nothing for what is no unit: `ms`, `Seconds`, `min`.
std::optional<sim::Duration> unit_named(std::string_view text);

/// A plain number in this unit.
sim::Duration in_unit(std::int64_t billionths, sim::Duration unit);

}  // namespace redeliver::scenarios::tables
