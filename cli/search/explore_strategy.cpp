#include "cli/search/explore_strategy.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/io/errors.h"
#include "explore/search/enumeration.h"
#include "explore/search/exhaustive.h"
#include "explore/search/mutation.h"
#include "explore/search/seeded.h"
#include "scenarios/json/units.h"

namespace redeliver::cli {

namespace {

using scenarios::FaultVariant;
using Way = ExploreOptions::Strategy;

/// The trial limit for an open-ended strategy if neither --trials nor --seconds is given.
constexpr std::uint64_t default_trials = 10'000;

/// Throws UsageError if a fault of `--only` does not apply to the story. For example, a pause that
/// should outlast a timer would take no time in a story without that timer, and the story would
/// pass.
void refuse_if_unsuitable(FaultVariant kind, const Selected& story) {
    // Check only the kinds that random plans never inject. For backward compatibility, `--only`
    // accepts the other kinds for any story.
    if (scenarios::info_of(scenarios::kind_of(kind)).placement != model::Placement::never) return;
    if (std::ranges::count(variants_of(story.scenario), kind) == 0)
        throw UsageError(fmt::format(
            "--only: found '{}', which does not apply to {}; it needs a pipeline, and a pause "
            "also needs an older_than or a delay (under 2h for the broker)",
            scenarios::info_of(kind).name, story.argument));
}

/// Returns the kinds of fault to try. An empty list leaves the choice to the strategy.
std::vector<FaultVariant> chosen_kinds(const ExploreOptions& options, const Selected& story) {
    std::vector<FaultVariant> kinds = options.variants;
    for (const FaultVariant kind : kinds) refuse_if_unsuitable(kind, story);
    // Only this strategy pairs the fault with one that fails a request.
    if (options.strategy != Way::enumerate &&
        std::ranges::contains(kinds, scenarios::find_variant("user_gives_up")))
        throw UsageError("--only: found 'user_gives_up', which needs --strategy enumerate");
    const bool tries_few = options.faults == 2U || options.strategy == Way::exhaustive;
    if (kinds.empty() && tries_few) {
        kinds = scenarios::cutting_variants();
        // Add the faults that fail a handler step. An error branch inside another error branch runs
        // only if two steps fail.
        for (const FaultVariant kind : variants_of(story.scenario))
            if (scenarios::info_of(kind).victim == scenarios::Victim::handler_step)
                kinds.push_back(kind);
    }
    if (options.left_out.empty()) return kinds;
    if (kinds.empty()) kinds = variants_of(story.scenario);
    for (const FaultVariant kind : options.left_out) std::erase(kinds, kind);
    if (kinds.empty()) throw UsageError("--without: no kind of fault is left to try");
    return kinds;
}

}  // namespace

void check_search(const ExploreOptions& options, const Selected& story) {
    refuse_case(story);
    if (options.strategy == Way::exhaustive)
        if (const auto why = scenarios::too_large(story.scenario, options.seed))
            throw UsageError(fmt::format("--strategy exhaustive: {}: {}", story.argument, *why));
    chosen_kinds(options, story);
}

std::unique_ptr<scenarios::Strategy> make_strategy(const ExploreOptions& options,
                                                   const Selected& story) {
    check_search(options, story);
    const scenarios::Scenario& scenario = story.scenario;
    const std::vector<FaultVariant> kinds = chosen_kinds(options, story);
    const scenarios::Duration slack = options.slack.value_or(scenarios::usual_slack);
    switch (options.strategy) {
    case Way::random: return scenarios::random_seeds(scenario, options.seed);
    case Way::swarm: return scenarios::swarm(scenario, options.seed);
    case Way::priority:
        return prioritize(scenario, {.seed = options.seed,
                                     .depth = options.depth,
                                     .faults = options.faults.value_or(0),
                                     .slack = slack,
                                     .variants = kinds});
    case Way::mutate:
        return mutate(scenario, {.seed = options.seed, .slack = slack, .variants = kinds});
    case Way::exhaustive:
        return exhaust(scenario, {.seed = options.seed,
                                  .faults = options.faults.value_or(1),
                                  .slack = options.slack.value_or(scenarios::simultaneous),
                                  .variants = kinds});
    case Way::enumerate: break;
    }
    // A script's races need faults that are not paired, and a second fault must not hide them.
    ExploreOptions alone = options;
    if (system_of(scenario).script() != nullptr) alone.faults = 1;
    return enumerate(scenario, {.faults = options.faults.value_or(1),
                                .seed = options.seed,
                                .variants = chosen_kinds(alone, story),
                                .paired = kinds,
                                .stops_at_broken_baseline = true});
}

scenarios::FaultChoice fault_choice(const ExploreOptions& options) {
    // `random` and `swarm` have only the story's faults, and `priority` has none by default.
    const bool chooses_faults = options.strategy == Way::enumerate ||
                                options.strategy == Way::mutate || options.faults > 0U;
    return chooses_faults && options.variants.empty() && options.left_out.empty()
               ? scenarios::FaultChoice::all
               : scenarios::FaultChoice::narrowed;
}

bool has_end(Way strategy) { return strategy == Way::enumerate || strategy == Way::exhaustive; }

std::optional<std::uint64_t> trial_limit(const ExploreOptions& options) {
    if (!has_end(options.strategy) && !options.trials && !options.seconds) return default_trials;
    return options.trials;
}

std::string search_options(const ExploreOptions& options) {
    const ExploreOptions defaults;
    std::string words;
    const auto add = [&](bool is_given, std::string_view option, const auto& value) {
        if (is_given) words += fmt::format(" --{} {}", option, value);
    };
    add(options.strategy != defaults.strategy, "strategy", text(options.strategy));
    add(options.faults.has_value(), "faults", options.faults.value_or(0));
    for (const FaultVariant kind : options.variants)
        add(true, "only", scenarios::info_of(kind).name);
    for (const FaultVariant kind : options.left_out)
        add(true, "without", scenarios::info_of(kind).name);
    add(options.depth != defaults.depth, "depth", options.depth);
    if (options.slack) add(true, "slack", scenarios::json::duration_text(*options.slack));
    add(options.seed != defaults.seed, "seed", options.seed);
    add(options.minimum_hits > 0, "minimum-hits", options.minimum_hits);
    if (has_end(options.strategy)) return words;
    add(options.trials.has_value(), "trials", options.trials.value_or(0));
    add(options.seconds.has_value(), "seconds", options.seconds.value_or(0));
    return words;
}

}  // namespace redeliver::cli
