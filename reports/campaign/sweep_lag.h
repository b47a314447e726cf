#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "reports/campaign/sweep.h"

/// Lag over time in a sweep, for the terminal and as a picture.
namespace redeliver::reports {

/// The curves that a plot shows, and their common scale.
struct LagPlot {
    /// In the order of the table. Of more than eight, a sample from the least lag to the most.
    std::vector<std::size_t> combinations;
    std::size_t measured = 0;  ///< The combinations that have a curve.
    std::uint64_t peak = 0;
    sim::Duration tick{};  ///< A round time that divides `end`.
    sim::Duration end{};

    /// A lag of a few messages has no shape that is worth the room.
    bool is_worth_showing() const { return peak >= 10; }
    bool shows_all() const { return combinations.size() == measured; }
};
LagPlot lag_plot(const Swept& swept);

/// What the curves are: `highest of 5 seeds`, `8 of 42 combinations, 1 seed`.
std::string lag_source(const Swept& swept, const LagPlot& plot);

/// A label of the time axis, in the unit of the ticks: `90s`, `10m`.
std::string lag_time_text(const LagPlot& plot, sim::Duration time);

/// One line for each curve, with its peak and its drain time.
std::string lag_text(const Swept& swept, const LagPlot& plot, const Look& look);
/// For each curve of the plot, one line for each of its Kafka partitions.
std::string partition_lag_text(const Swept& swept, const LagPlot& plot, const Look& look);
/// SVG, with one line for each curve.
std::string lag_picture(const Swept& swept, const LagPlot& plot);

}  // namespace redeliver::reports
