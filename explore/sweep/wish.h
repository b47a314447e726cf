#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "explore/sweep/measurement.h"

namespace redeliver::explore {

/// A `--want` condition on one metric: `answered_twice=0`, `wait_p99<2m`, `worked_twice<1%`.
struct Wish {
    Measure measure = Measure::lost;
    enum class Relation : std::uint8_t { equal, below, at_most } relation = Relation::equal;
    /// In messages, entries or microseconds. If `is_share`, in hundredths of a percent of messages.
    std::int64_t limit = 0;
    bool is_share = false;
    std::string written;  ///< The condition as the user wrote it, without spaces.

    /// Whether the condition allows no affected message at all, as `lost=0` does.
    bool forbids() const;
    bool is_met_by(const Measurement& measurement) const;
    /// By how much the measurement misses the condition, in thousandths of the limit, plus 1.
    /// Returns 0 if the condition is met, and a huge number if the measure has no value.
    std::int64_t miss_of(const Measurement& measurement) const;
};

/// Parses a comma-separated list of conditions. Throws BadInput.
std::vector<Wish> parse_wishes(std::string_view written);

}  // namespace redeliver::explore
