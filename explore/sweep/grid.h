#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// One setting, and the values that it takes one after the other.
struct Axis {
    std::string path;                 ///< `worker.idle_threshold`
    std::vector<std::string> values;  ///< As `--set` takes them.
    /// Its dots are part of one name, as in `max.poll.records`. A Grid sets this.
    bool is_one_key = false;
};

/// `worker.batch=1,5,20`, or a range such as `worker.idle_threshold=30s..10m`, of which both ends
/// and the round values between them are taken. Throws BadInput.
Axis parse_axis(std::string_view written);

/// Every combination of the values of some settings, for one story.
class Grid {
public:
    /// Throws BadInput where the story cannot have one of the values, or has no such setting.
    Grid(Scenario story, std::vector<Axis> axes);

    const Scenario& story() const { return story_; }
    const std::vector<Axis>& axes() const { return axes_; }
    /// Combinations, in the order in which the last setting changes fastest.
    std::size_t size() const;

    /// The position of the value of each axis in a combination.
    std::vector<std::size_t> positions(std::size_t combination) const;
    /// `worker.batch=5`, one for each axis.
    std::vector<std::string> settings(std::size_t combination) const;
    /// The story with these. Throws BadInput where the values do not go together.
    Scenario story_with(const std::vector<std::string>& settings) const;

private:
    Scenario story_;
    std::vector<Axis> axes_;
};

/// Most combinations of one sweep.
inline constexpr std::size_t max_combinations = 10'000;

}  // namespace redeliver::scenarios
