#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "explore/sweep/grid.h"
#include "explore/sweep/measurement.h"
#include "explore/sweep/single_faults.h"
#include "explore/sweep/wish.h"

namespace redeliver::explore {

/// A combination that was considered for recommendation, and the check that it failed, if any.
struct Candidate {
    std::size_t combination = 0;
    enum class Fails : std::uint8_t {
        nowhere,
        as_measured,         ///< with the seeds of the sweep's result table
        with_other_seeds,    ///< with fresh seeds, which had no part in choosing it
        beside_it,           ///< when one value is 10 % lower or higher
        under_single_fault,  ///< under one injected fault, which the story need not list
        not_checked          ///< the checks were interrupted
    } fails = Fails::not_checked;
    /// The measurement that failed with other seeds or a nearby value, or else the table's.
    Measurement measurement = {};
    /// For Fails::beside_it, the nearby setting that failed: `worker.batch=9`.
    std::string neighbour = {};
    std::uint64_t other_seeds = 0;
    std::size_t neighbours = 0;
    SingleFaults singles = {};
};

/// The settings that a sweep recommends for the user's `--want` conditions.
struct Recommendation {
    /// Combinations that pass every check, the cheapest first.
    std::vector<Candidate> fit;
    /// If `fit` is empty: the combination that comes nearest to passing.
    std::optional<Candidate> nearest;
    /// Whether `nearest` failed only under some kinds of single fault, and no other checked
    /// candidate survives more kinds. It is then recommended, and those faults are listed with it.
    bool is_nearest_best = false;
    /// How many combinations meet all conditions in the sweep's result table.
    std::size_t promising = 0;
};

struct RecommendationOptions {
    std::vector<Wish> wishes;
    std::vector<FaultVariant> left_out;  ///< Faults that the design need not survive.
    Seeds seeds;                         ///< The seeds that the result table was measured with.
    SweepThreads workforce;
};

/// Finds up to three combinations of a measured grid that meet every condition, the cheapest first.
/// Cost is compared in this order: number of actors, repeated work in whole percent, waiting times,
/// stream length, backlog.
Recommendation recommend(const Grid& grid, const std::vector<Measurement>& table,
                         const RecommendationOptions& options);

}  // namespace redeliver::explore
