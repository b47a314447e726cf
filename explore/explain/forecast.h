#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explore/explain/guards.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

/// Estimates the seconds that `seeds` trials of the story take on one thread, by timing shortened
/// copies of it. Returns 0 without measuring if the trials have at most two million messages in
/// total.
double seconds_for(const scenarios::Scenario& story, std::uint64_t seeds);

/// Returns the story's settings that make no difference to its trials, such as
/// `worker.lease_time=40s`.
std::vector<std::string> without_effect(const scenarios::Scenario& story, std::uint64_t first_seed,
                                        std::uint64_t seeds);

/// Finds the default settings that the story relies on: it does not set them, but a promise breaks
/// without them. For a long story, searches its first messages and then confirms the result on the
/// whole story. Returns nullopt if it finds none, or if the story is too large to check.
std::optional<Guards> guards_of(const scenarios::Scenario& story, std::uint64_t first_seed,
                                std::uint64_t seeds,
                                const std::function<bool(std::string_view path)>& is_written);

}  // namespace redeliver::explore
