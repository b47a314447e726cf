#include "reports/campaign/catalogue_screen.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/story_lines.h"
#include "reports/campaign/story_notes.h"
#include "reports/text/columns.h"
#include "reports/text/words.h"
#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

using explore::StoryResult;

constexpr std::string_view system_columns = "{:8}  {:>7}  {:>17}  {:>9}  {}";

struct HeadlineRow {
    std::string words;
    std::vector<std::string_view> promises;
};

std::vector<HeadlineRow> headline_rows(const scenarios::Scenario& story) {
    return {{"Each accepted run gets one reply, or fails", {"exactly_one_reply"}},
            {"No accepted run is lost", {"no_run_lost"}},
            // The row says "from delivery N on" because a crash can interrupt delivery N. The
            // message is then dead-lettered at the next delivery.
            {fmt::format("Poison is dead-lettered from delivery {} on",
                         system_of(story).thresholds(story).deliveries),
             {"poison_is_isolated", "poison_work_is_bounded"}},
            {"Ordering breaks in a consumer group", {"replies_keep_session_order"}}};
}

/// Formats a cell such as `held 50/50` or `FAIL: broke 3/50`. A row with several promises shows the
/// worst result.
template <class Counts>
Cell headline_cell(const scenarios::Scenario& story, const HeadlineRow& row,
                   const std::vector<Counts>& promises, std::uint64_t trials) {
    std::uint64_t held = trials;
    std::uint64_t violated = 0;
    bool is_wrong = false;
    for (const std::string_view name : row.promises) {
        const auto promise = std::ranges::find(promises, name, &Counts::name);
        sim::ensure(promise != promises.end(), "the headline story checks its promises");
        held = std::min(held, promise->held);
        violated = std::max(violated, promise->violated);
        is_wrong |= explore::surprise_of(*promise, story, 1).has_value();
    }
    const std::string text = fmt::format("{} {}/{}", violated > 0 ? "broke" : "held",
                                         violated > 0 ? violated : held, trials);
    return is_wrong ? Cell{"FAIL: " + text, Tone::bad} : Cell{text, Tone::good};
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

std::string headline_promises(const scenarios::Scenario& story, const StoryResult& seeds,
                              const explore::Exploration& crashes, const Look& look) {
    Columns rows{{{.gap = 0}, {}, {}}};
    rows.add({{story.name + " (a run is one chat message)", Tone::faint},
              {"its seeds", Tone::faint},
              {"a crash at each step", Tone::faint}});
    for (const HeadlineRow& row : headline_rows(story))
        rows.add({{row.words},
                  headline_cell(story, row, seeds.promises, seeds.seeds),
                  headline_cell(story, row, crashes.promises, crashes.tried)});
    // A narrow terminal must not cut off the results, which come last.
    Look uncut = look;
    uncut.width = unlimited_width;
    return rows.render(uncut) + R"(
Replay its crashes, one of them between the work and its XACK:
  redeliver replay four-promises --seed 7
'redeliver list WORD' finds stories, and 'run --verbose' prints a row for each.
)";
}

}  // namespace redeliver::reports
