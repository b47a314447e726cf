#pragma once

#include <string>
#include <vector>

#include "explore/explain/neighbours.h"
#include "explore/trial/trial_result.h"
#include "reports/trace/trace_of.h"

namespace redeliver::reports {

/// How many neighbours (reruns of the trial with one change) a trace keeps. Those that are
/// identical to the trial are kept only to reach the minimum.
inline constexpr std::size_t fewest_neighbours = 20;
inline constexpr std::size_t most_neighbours = 60;

/// The most steps that a trace keeps for all neighbours together. Neighbours beyond that limit keep
/// their results, but no steps.
inline constexpr std::size_t most_neighbour_steps = 6'000;

/// Collects the neighbours of a trial for its trace. They are added one at a time, because all
/// their recordings would not fit in memory.
class NeighboursOfTrace {
public:
    /// `trial` is the recording of the traced trial. `replay` is the command that replays it, to
    /// which each neighbour appends its options.
    NeighboursOfTrace(const scenarios::Recording& trial, std::string replay)
        : trial_(trial), replay_(std::move(replay)) {}

    void add(const explore::Neighbour& neighbour);

    /// Returns the neighbours to keep. Removed faults and suggested fixes come first, then other
    /// changes that made the trial differ.
    std::vector<TraceNeighbour> take() &&;

private:
    struct Found {
        TraceNeighbour neighbour;
        explore::Neighbour::Tells tells;
    };

    const scenarios::Recording& trial_;
    std::string replay_;
    std::vector<Found> all_;
};

/// Adds the explanation's findings to the trace, and marks each fault as needed or not.
void add_explanation(const WhyBroken& why, const std::string& replay, Trace& trace);

}  // namespace redeliver::reports
