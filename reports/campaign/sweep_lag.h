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
    /// The grid indexes of the plotted combinations, in table order. If there are more than eight,
    /// this is a sample that ranges from the least lag to the most.
    std::vector<std::size_t> combinations;
    std::size_t measured = 0;  ///< How many combinations were measured, plotted or not.
    std::uint64_t peak = 0;
    sim::Duration tick{};  ///< The spacing of the time axis: a round time that divides `end`.
    sim::Duration end{};

    /// A lag that peaks at a few messages is not worth a plot.
    bool is_worth_showing() const { return peak >= 10; }
    bool shows_all() const { return combinations.size() == measured; }
};
LagPlot lag_plot(const Swept& swept);

/// The caption that says which data the plot shows: `highest of 5 seeds`, or `8 of 42 combinations,
/// 1 seed`.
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
