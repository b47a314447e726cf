#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "explore/search/exploration_judgement.h"
#include "explore/search/strategy.h"
#include "explore/search/variants.h"

namespace redeliver::explore {

/// Which trials a search runs, and for how long.
struct SearchOptions {
    enum class Strategy : std::uint8_t { random, swarm, enumerate, priority, mutate, exhaustive };

    Strategy strategy = Strategy::enumerate;
    /// None is what the strategy does by itself.
    std::optional<std::uint32_t> faults;
    /// Of strategies that choose faults; none is those that it takes by itself.
    std::vector<FaultVariant> variants;
    /// Taken out of those.
    std::vector<FaultVariant> left_out;
    /// Of `priority`.
    std::uint32_t depth = 3;
    /// Of strategies that change schedules; none is what the strategy does by itself.
    std::optional<Duration> slack;
    std::optional<std::uint64_t> trials;
    std::optional<std::uint64_t> seconds;
    /// The first one, or that of the workload.
    std::uint64_t seed = 1;
    std::uint32_t jobs = 1;
    /// Effective hits that every kind of fault has to have at every phase that it is drawn at.
    std::uint64_t minimum_hits = 0;
};

/// Returns the kinds of fault to try. An empty list leaves the choice to the strategy, or means
/// that `left_out` has removed them all.
std::vector<FaultVariant> chosen_kinds(const SearchOptions& options, const Scenario& story);
/// The story must outlive the strategy.
std::unique_ptr<Strategy> make_strategy(const SearchOptions& options, const Scenario& story);

FaultChoice fault_choice(const SearchOptions& options);
/// Whether the strategy ends by itself, when it has tried everything.
bool has_end(SearchOptions::Strategy strategy);
std::optional<std::uint64_t> trial_limit(const SearchOptions& options);
/// The number of trials that the search will run, or 0 if that is not known.
std::uint64_t expected_trials(const SearchOptions& options, const Strategy& strategy);

}  // namespace redeliver::explore
