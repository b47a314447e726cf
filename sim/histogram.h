#pragma once

#include <cstdint>
#include <vector>

#include "sim/time.h"

namespace redeliver::sim {

/// A distribution of durations, given as counts of measurements in buckets.
class Histogram {
public:
    /// `count` measurements, spread uniformly from `from` to `to`, both included.
    struct Bucket {
        Duration from{};
        Duration to{};
        std::uint64_t count = 1;
        auto operator<=>(const Bucket&) const = default;
    };

    /// The buckets must be in ascending order, and their total count must not be zero.
    explicit Histogram(std::vector<Bucket> buckets);
    /// Returns an interned histogram that lives until the program exits. Equal buckets give the
    /// same pointer.
    static const Histogram* of(std::vector<Bucket> buckets);

    const std::vector<Bucket>& buckets() const { return buckets_; }
    /// Samples a duration, using 64 uniform random bits.
    Duration sample(std::uint64_t bits) const;

private:
    std::vector<Bucket> buckets_;
    std::vector<std::uint64_t> sums_;  ///< The cumulative counts, up to and including each bucket.
};

}  // namespace redeliver::sim
