#include "reports/campaign/catalogue_screen.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/story_lines.h"
#include "reports/text/columns.h"
#include "reports/text/words.h"
#include "scenarios/catalog/catalog.h"
#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

using scenarios::PromiseResult;
using scenarios::StoryResult;

constexpr std::string_view system_columns = "{:8}  {:>7}  {:>17}  {:>9}  {}";

struct HeadlinePromise {
    std::string words;
    std::string_view story;
    std::string_view promise;
};

std::vector<HeadlinePromise> four_promises() {
    constexpr std::string_view poison = "poison-to-dead-letter";
    const auto deliveries = scenarios::find_story(poison).value().system.worker.poison_threshold;
    return {{"Each run gets exactly one reply", "crash-before-xack", "exactly_one_reply"},
            {"No run is lost", "crash-before-xack", "no_run_lost"},
            {fmt::format("Poison is dead-lettered after {} deliveries", deliveries), poison,
             "poison_is_isolated"},
            {"Ordering breaks in a consumer group", "order-breaks-in-a-group",
             "replies_keep_session_order"}};
}

/// `held 50/50`, or `FAIL: broke 3/50`.
Cell headline_result(const StoryResult& result, std::string_view name) {
    const auto promise = std::ranges::find(result.promises, name, &PromiseResult::name);
    sim::ensure(promise != result.promises.end(), "a headline story checks its promise");
    const std::string text = promise->violated > 0
                                 ? fmt::format("broke {}/{}", promise->violated, result.seeds)
                                 : fmt::format("held {}/{}", promise->held, result.seeds);
    if (result.as_expected()) return {text, Tone::good};
    if (result.is_wrong()) return {"FAIL: " + text, Tone::bad};
    return {"UNPROVEN: " + text, Tone::uncertain};
}

}  // namespace

std::string systems_heading(const Look& look) {
    const std::string text =
        fmt::format(system_columns, "system", "stories", "broken on purpose", "trials", "outcome");
    return painted(Tone::faint, text, look) + "\n";
}

std::string system_line(std::string_view system, std::span<const StoryResult> results,
                        const Look& look) {
    RunTotals totals;
    for (const StoryResult& result : results) totals.add(result);
    const auto on_purpose = std::ranges::count_if(
        results, [](const StoryResult& result) { return !broken_on_purpose(result).empty(); });
    return fmt::format(system_columns, system, totals.stories, on_purpose, grouped(totals.trials),
                       totals_outcome(totals, look)) +
           "\n";
}

std::string headline_promises(std::span<const StoryResult> results, const Look& look) {
    Columns rows{{{.gap = 0}, {}, {}}};
    rows.add({{"promise (a run is one chat message)", Tone::faint},
              {"story", Tone::faint},
              {"seeds", Tone::faint}});
    for (const HeadlinePromise& each : four_promises()) {
        const auto result = std::ranges::find(results, each.story, &StoryResult::name);
        if (result == results.end() || result->seeds == 0) continue;
        rows.add({{each.words}, {std::string(each.story)}, headline_result(*result, each.promise)});
    }
    // A narrow terminal must not cut off the results, which come last.
    Look uncut = look;
    uncut.width = unlimited_width;
    return rows.render(uncut) + R"(
Replay a crash between the work and its XACK:
  redeliver replay crash-before-xack --seed 7
'redeliver list WORD' finds stories, and 'run --verbose' prints a row for each.
)";
}

}  // namespace redeliver::reports
