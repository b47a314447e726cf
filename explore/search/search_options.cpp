#include "explore/search/search_options.h"

#include <algorithm>

#include "explore/search/enumeration.h"
#include "explore/search/exhaustive.h"
#include "explore/search/mutation.h"
#include "explore/search/priority.h"
#include "explore/search/seeded.h"

namespace redeliver::explore {

namespace {

using Way = SearchOptions::Strategy;

/// The trial limit for an open-ended strategy if neither --trials nor --seconds is given.
constexpr std::uint64_t default_trials = 10'000;

}  // namespace

std::vector<FaultVariant> chosen_kinds(const SearchOptions& options, const Scenario& story) {
    std::vector<FaultVariant> kinds = options.variants;
    const bool tries_few = options.faults == 2U || options.strategy == Way::exhaustive;
    if (kinds.empty() && tries_few) {
        kinds = cutting_variants();
        // Add the faults that fail a handler step. An error branch inside another error branch runs
        // only if two steps fail.
        for (const FaultVariant kind : variants_of(story))
            if (info_of(kind).victim == Victim::handler_step) kinds.push_back(kind);
    }
    if (options.left_out.empty()) return kinds;
    if (kinds.empty()) kinds = variants_of(story);
    for (const FaultVariant kind : options.left_out) std::erase(kinds, kind);
    return kinds;
}

std::unique_ptr<Strategy> make_strategy(const SearchOptions& options, const Scenario& story) {
    const std::vector<FaultVariant> kinds = chosen_kinds(options, story);
    const Duration slack = options.slack.value_or(usual_slack);
    switch (options.strategy) {
    case Way::random: return random_seeds(story, options.seed);
    case Way::swarm: return swarm(story, options.seed);
    case Way::priority:
        return prioritize(story, {.seed = options.seed,
                                  .depth = options.depth,
                                  .faults = options.faults.value_or(0),
                                  .slack = slack,
                                  .variants = kinds});
    case Way::mutate:
        return mutate(story, {.seed = options.seed, .slack = slack, .variants = kinds});
    case Way::exhaustive:
        return exhaust(story, {.seed = options.seed,
                               .faults = options.faults.value_or(1),
                               .slack = options.slack.value_or(simultaneous),
                               .variants = kinds});
    case Way::enumerate: break;
    }
    // A script's races need faults that are not paired, and a second fault must not hide them.
    SearchOptions alone = options;
    if (outline_of(story).script != nullptr) alone.faults = 1;
    return enumerate(story, {.faults = options.faults.value_or(1),
                             .seed = options.seed,
                             .variants = chosen_kinds(alone, story),
                             .paired = kinds,
                             .stops_at_broken_baseline = true});
}

FaultChoice fault_choice(const SearchOptions& options) {
    // `random` and `swarm` have only the story's faults, and `priority` has none by default.
    const bool chooses_faults = options.strategy == Way::enumerate ||
                                options.strategy == Way::mutate || options.faults > 0U;
    return chooses_faults && options.variants.empty() && options.left_out.empty()
               ? FaultChoice::all
               : FaultChoice::narrowed;
}

bool has_end(Way strategy) { return strategy == Way::enumerate || strategy == Way::exhaustive; }

std::optional<std::uint64_t> trial_limit(const SearchOptions& options) {
    if (!has_end(options.strategy) && !options.trials && !options.seconds) return default_trials;
    return options.trials;
}

std::uint64_t expected_trials(const SearchOptions& options, const Strategy& strategy) {
    const Scope scope = strategy.scope();
    if (scope.is_baseline_broken) return 1;
    const std::optional<std::uint64_t> limit = trial_limit(options);
    if (options.strategy != Way::enumerate || scope.faults != 1) return limit.value_or(0);
    const std::uint64_t all = scope.singles + scope.overlaps.value_or(0);
    return std::min(all, limit.value_or(all));
}

}  // namespace redeliver::explore
