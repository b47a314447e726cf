#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/story_names.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

/// One dimension of a sweep: a setting, and the values to try for it.
struct Axis {
    std::string path;                 ///< `worker.idle_threshold`
    std::vector<std::string> values;  ///< As `--set` takes them.
    /// The dots in `path` are part of one name, as in `max.poll.records`. Grid sets this flag.
    bool is_one_key = false;
};

/// Parses a list such as `worker.batch=1,5,20`, or a range such as
/// `worker.idle_threshold=30s..10m`. A range gives both ends and the round values between them.
/// Throws BadInput.
Axis parse_axis(std::string_view written);

/// Every combination of the values of some settings, for one story.
class Grid {
public:
    /// Throws BadInput if the story rejects one of the values, or has no such setting.
    Grid(Scenario story, std::vector<Axis> axes);

    const Scenario& story() const { return story_; }
    const std::vector<Axis>& axes() const { return axes_; }
    /// The number of combinations. They are numbered so that the last axis changes fastest.
    std::size_t size() const;

    /// The position of the value of each axis in a combination.
    std::vector<std::size_t> positions(std::size_t combination) const;
    /// The settings of a combination, one for each axis, such as `worker.batch=5`.
    std::vector<std::string> settings(std::size_t combination) const;
    /// A copy of the story with these settings applied. Throws BadInput if the values conflict.
    Scenario story_with(const std::vector<std::string>& settings) const;

private:
    Scenario story_;
    std::vector<Axis> axes_;
};

/// The maximum number of combinations in one sweep.
inline constexpr std::size_t max_combinations = 10'000;

}  // namespace redeliver::explore
