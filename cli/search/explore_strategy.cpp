#include "cli/search/explore_strategy.h"

#include <fmt/format.h>

#include <algorithm>

#include "cli/io/errors.h"
#include "explore/search/exhaustive.h"
#include "scenarios/json/units.h"

namespace redeliver::cli {

namespace {

using scenarios::FaultVariant;
using Way = ExploreOptions::Strategy;

/// Throws UsageError if a fault of `--only` does not apply to the story. For example, a pause that
/// should outlast a timer would take no time in a story without that timer, and the story would
/// pass.
void refuse_if_unsuitable(FaultVariant kind, const Selected& story) {
    // Check only the kinds that random plans never inject. For backward compatibility, `--only`
    // accepts the other kinds for any story.
    if (scenarios::info_of(scenarios::kind_of(kind)).placement != model::Placement::never) return;
    if (std::ranges::count(explore::variants_of(story.scenario), kind) == 0)
        throw UsageError(fmt::format(
            "--only: found '{}', which does not apply to {}; it needs a pipeline, and a pause "
            "also needs an older_than or a delay (under 2h for the broker)",
            scenarios::info_of(kind).name, story.argument));
}

}  // namespace

void check_search(const ExploreOptions& options, const Selected& story) {
    refuse_case(story);
    if (options.strategy == Way::exhaustive)
        if (const auto why = explore::too_large(story.scenario, options.seed))
            throw UsageError(fmt::format("--strategy exhaustive: {}: {}", story.argument, *why));
    for (const FaultVariant kind : options.variants) refuse_if_unsuitable(kind, story);
    // Only this strategy pairs the fault with one that fails a request.
    if (options.strategy != Way::enumerate &&
        std::ranges::contains(options.variants, scenarios::find_variant("user_gives_up")))
        throw UsageError("--only: found 'user_gives_up', which needs --strategy enumerate");
    if (!options.left_out.empty() && chosen_kinds(options, story.scenario).empty())
        throw UsageError("--without: no kind of fault is left to try");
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
