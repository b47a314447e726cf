#pragma once

#include <cstdint>
#include <vector>

#include "sim/time.h"

namespace redeliver::scenarios {

struct Message;
struct Workload;

/// When messages arrive: at a rate, along a daily curve, in bursts, or at measured times.
///
/// For rates, curves and bursts, each seed gives different random arrival times. With measured
/// times, both the times and the messages are the same for every seed.
struct Arrivals {
    /// In thousandths of a message per hour, so that 0.5 per second and 3 per day are whole
    /// numbers.
    using Rate = std::uint64_t;
    struct Point {
        sim::Duration at{};  ///< Time of day.
        Rate rate = 0;
        bool operator==(const Point&) const = default;
    };

    /// The rate over the day. It is interpolated linearly between points, and from the last point
    /// to the first of the next day. A single point means a constant rate.
    std::vector<Point> curve = {};
    sim::Duration from{};   ///< The time of the day at which a trial begins.
    sim::Duration lasts{};  ///< How long the rate, the curve and the bursts continue.
    /// Messages per burst, in addition to the curve. The first burst is at the start of the trial,
    /// and another follows after each `every`.
    std::uint32_t burst = 0;
    sim::Duration every{};
    sim::Duration within{};  ///< The time over which the messages of one burst are spread.
    /// Measured arrival times, in ascending order. If there are any, the other fields are unused.
    std::vector<sim::Duration> instants = {};

    bool are_given() const { return !curve.empty() || burst > 0 || !instants.empty(); }
    bool operator==(const Arrivals&) const = default;
};

/// Returns the number of messages, which is the same for every seed.
std::uint64_t count_of(const Arrivals& arrivals);

/// Returns an upper bound on the time of the last arrival.
sim::Duration end_of(const Arrivals& arrivals);

/// Generates the messages of a workload that has `arrivals`, in order of arrival. Includes the
/// poison, killer, flaky and duplicate messages that the workload asks for.
std::vector<Message> arriving_messages(const Workload& workload, std::uint32_t users,
                                       std::uint64_t seed);

}  // namespace redeliver::scenarios
