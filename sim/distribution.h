#pragma once

#include <cstdint>

#include "sim/choices.h"
#include "sim/histogram.h"
#include "sim/time.h"

namespace redeliver::sim {

/// How a duration varies. Sampled with integers from committed tables, so that every machine draws
/// the same microsecond.
struct Distribution {
    enum class Shape : std::uint8_t {
        fixed,        ///< always `low`
        uniform,      ///< from `low` to `high`, both included
        exponential,  ///< mean `low`, cut at the 999th permille
        lognormal,    ///< median `low`, sigma 0.5, cut at the 1st and 999th permille
        heavy_tail,   ///< log-normal with the median `low` and the 99th percentile `high`
        measured      ///< as in `histogram`
    };

    Shape shape = Shape::fixed;
    Duration low{};
    Duration high{};  ///< Of `uniform` and `heavy_tail`.
    const Histogram* histogram = nullptr;

    /// The duration that 64 uniform bits stand for.
    Duration sample(std::uint64_t bits) const {
        if (shape != Shape::uniform) return sample_by_table(bits);
        return low + Duration{static_cast<std::int64_t>(
                         below(static_cast<std::uint64_t>((high - low).count()) + 1, bits))};
    }

    /// No sample is longer.
    Duration longest() const;
    /// Of many samples.
    Duration mean() const;

    bool operator==(const Distribution&) const = default;

private:
    [[gnu::noinline]] Duration sample_by_table(std::uint64_t bits) const;
};

constexpr Distribution fixed(Duration always) {
    return {.shape = Distribution::Shape::fixed, .low = always};
}
constexpr Distribution heavy_tailed(Duration median, Duration percentile_99) {
    return {.shape = Distribution::Shape::heavy_tail, .low = median, .high = percentile_99};
}
constexpr Distribution uniform(Duration low, Duration high) {
    return {.shape = Distribution::Shape::uniform, .low = low, .high = high};
}

}  // namespace redeliver::sim
