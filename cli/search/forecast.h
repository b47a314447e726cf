#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/io/streams.h"
#include "explore/explain/guards.h"
#include "scenarios/story/scenario.h"

namespace redeliver::cli {

/// Estimates the seconds that `seeds` trials of the story take on one thread, by timing shortened
/// copies of it. Returns 0 without measuring if the trials have at most two million messages in
/// total.
double seconds_for(const scenarios::Scenario& story, std::uint64_t seeds);

/// Returns a warning if messages arrive faster than the workers can process them, such as `your
/// workers manage 0.29 a second, 40 arrive: …`. Returns nullopt if there are only a few messages,
/// or if the backlog clears soon.
std::optional<std::string> overload_of(const scenarios::Scenario& story);

/// Whether to skip the trials of an overloaded story, because they would take long and only confirm
/// the overload.
bool spares_trials(const scenarios::Scenario& story, std::uint64_t trials);

/// Warns on stderr if the story is overloaded, so that the user knows before the trials run.
/// Otherwise warns if the republisher will republish slow messages that are still being processed.
void warn_of_overload(const scenarios::Scenario& story, Streams& streams);

/// Returns the story's settings that make no difference to its trials, such as
/// `worker.lease_time=40s`.
std::vector<std::string> without_effect(const scenarios::Scenario& story, std::uint64_t first_seed,
                                        std::uint64_t seeds);

/// Finds the default settings that the story relies on: it does not set them, but a promise breaks
/// without them. For a long story, searches its first messages and then confirms the result on the
/// whole story. Returns nullopt if it finds none, or if the story is too large to check.
std::optional<scenarios::Guards> guards_of(
    const scenarios::Scenario& story, std::uint64_t first_seed, std::uint64_t seeds,
    const std::function<bool(std::string_view path)>& is_written);

}  // namespace redeliver::cli
