#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "explore/sweep/grid.h"
#include "scenarios/story/load.h"

namespace redeliver::explore {

/// The number of messages per trial in a sweep. It differs between combinations if the sweep varies
/// the workload.
struct SweptMessages {
    std::uint64_t least = 0;
    std::uint64_t most = 0;
    std::uint64_t in_all = 0;  ///< The sum over one trial of each combination.
};
SweptMessages messages_of(const Grid& grid);

/// The default number of seeds per combination, chosen so that a sweep takes about a minute. Large
/// grids and workloads get fewer, and the story's own `seeds` is the maximum.
std::uint64_t usual_seeds(const Grid& grid);

/// Whether to skip `trials` trials of a story whose messages arrive faster than its workers can
/// finish them. True if running them would take long, only to confirm the overload.
bool spares_trials(const Load& load, std::uint64_t trials);

/// Whether the setting at `path` can affect the story's Load.
bool bears_on_load(const Scenario& story, std::string_view path);

/// A combination in which messages arrive faster than the workers finish them.
struct Overload {
    Load load;
    bool is_tried = true;
};

enum class Sparing : std::uint8_t { allowed, never };

/// The overloaded combinations, by number. `seeds` is the number of trials per combination.
std::map<std::size_t, Overload> overloads_of(const Grid& grid, std::uint64_t seeds,
                                             Sparing sparing);

}  // namespace redeliver::explore
