#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "explore/sweep/grid.h"
#include "explore/sweep/measurement.h"
#include "explore/sweep/single_faults.h"
#include "explore/sweep/wish.h"

namespace redeliver::scenarios {

/// One combination that was looked at closely, and where it fails, if it does.
struct Candidate {
    std::size_t combination = 0;
    enum class Fails : std::uint8_t {
        nowhere,
        as_measured,         ///< with the seeds of the table
        with_other_seeds,    ///< that had no part in choosing it
        beside_it,           ///< with a value a tenth less or more
        under_single_fault,  ///< one that the story may not have
        not_checked          ///< somebody interrupted the checks
    } fails = Fails::not_checked;
    /// What it came to where it fails; of one that does not, in the table.
    Measurement measurement = {};
    /// `worker.batch=9`, where it fails beside it.
    std::string neighbour = {};
    std::uint64_t other_seeds = 0;
    std::size_t neighbours = 0;
    SingleFaults singles = {};
};

/// What to set where something is wanted.
struct Recommendation {
    /// Combinations that pass every check, the cheapest first.
    std::vector<Candidate> fit;
    /// Of those that do not: the one that comes nearest, where none is fit.
    std::optional<Candidate> nearest;
    /// Whether `nearest` has passed every check but some kinds of single fault, and no candidate
    /// survives more kinds. It is then recommended, with those faults.
    bool is_nearest_best = false;
    /// How many meet all conditions in the table.
    std::size_t promising = 0;
};

struct RecommendationOptions {
    std::vector<Wish> wishes;
    std::vector<FaultVariant> left_out;  ///< Faults that nobody promises to survive.
    Seeds seeds;                         ///< Of the table.
    Workforce workforce;
};

/// Looks for combinations of a measured grid that meet every condition, the cheapest first: those
/// with the fewest actors, the least work done twice in whole percent, the shortest waits, the
/// shortest stream.
Recommendation recommend(const Grid& grid, const std::vector<Measurement>& table,
                         const RecommendationOptions& options);

}  // namespace redeliver::scenarios
