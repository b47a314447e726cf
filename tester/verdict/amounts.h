#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <string>

#include "tester/evidence/values/values.h"
#include "tester/evidence/write.h"

/// How much work a worker's writes have left in each place. Its data is not restored between
/// trials, and each trial has new keys, so amounts can be compared where rows cannot.
namespace redeliver::tester {

struct Measure {
    enum class What : std::uint8_t {
        /// Rows, calls or messages that are new at the end, and older rows that are gone.
        added,
        removed,
        /// Rows that were added and then deleted again, such as a reservation.
        cleared,
        /// The sum of the steps of a number in rows that name no message.
        total,
        /// How many of those steps go up, less those that go down.
        moves,
        /// How many of them build on a number from before their message.
        carries,
        /// How often a cell was filled, extended, or increased by an amount that it had got before.
        additions,
        /// In how many rows the cell ends with `value`.
        value,
        /// How often a cell has changed in any way.
        writes
    };

    std::string place = {};
    What what = What::added;
    Write::Kind kind = Write::Kind::row;
    /// Its rows name their messages.
    bool is_named = false;
    std::string column = {};
    std::string value = {};

    /// Another measure of the same column, or of the same rows.
    Measure with(What other) const;
    friend auto operator<=>(const Measure&, const Measure&) = default;
};

/// A measure that is missing is 0.
using Amounts = std::map<Measure, Number>;

/// Which writes count.
struct AmountScope {
    /// Rows that name only other messages are left out.
    std::set<std::uint32_t> messages = {};
    /// Of rows that name no message: only the writes before a further message was published.
    std::size_t published = std::numeric_limits<std::size_t>::max();
    bool has_timers = false;
    /// Given a place, or `PLACE.COLUMN`.
    std::function<bool(const std::string&)> is_left_out = {};
};

Amounts amounts_in(const TrialWrites& trial, const AmountScope& scope);

}  // namespace redeliver::tester
