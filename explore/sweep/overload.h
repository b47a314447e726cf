#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "explore/sweep/grid.h"
#include "scenarios/story/load.h"

namespace redeliver::scenarios {

/// Messages of the trials of a sweep; a varied workload has more or fewer of them.
struct SweptMessages {
    std::uint64_t least = 0;
    std::uint64_t most = 0;
    std::uint64_t in_all = 0;  ///< Of one trial with each combination.
};
SweptMessages messages_of(const Grid& grid);

/// Seeds of each combination that tell enough and take a minute or so: fewer for many combinations
/// with many messages, and never more than the story itself asks for.
std::uint64_t usual_seeds(const Grid& grid);

/// Whether so many trials of a story are spared, because more messages come than its workers can
/// ever work on: they would take long to show what is known.
bool spares_trials(const Load& load, std::uint64_t trials);

/// Whether the load depends on a setting.
bool bears_on_load(const Scenario& story, std::string_view path);

/// A combination to whose workers too much comes.
struct Overload {
    Load load;
    bool is_tried = true;
};

enum class Sparing : std::uint8_t { allowed, never };

/// All of them, by number. `seeds` is how many trials each combination is to have.
std::map<std::size_t, Overload> overloads_of(const Grid& grid, std::uint64_t seeds,
                                             Sparing sparing);

}  // namespace redeliver::scenarios
