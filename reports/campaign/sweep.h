#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "explore/sweep/grid.h"
#include "explore/sweep/measurement.h"
#include "explore/sweep/overload.h"
#include "explore/sweep/recommendation.h"
#include "explore/sweep/wish.h"
#include "reports/text/look.h"

/// Renders the result of a sweep as a terminal table, as CSV and JSON, and as SVG.
namespace redeliver::reports {

struct Swept {
    const explore::Grid& grid;
    explore::Seeds seeds;  ///< The seeds that each combination runs.
    /// One measurement for each combination. `seeds` is 0 in those that were never run.
    std::vector<explore::Measurement> table;
    /// The combinations in which messages arrive faster than the workers finish them, by grid
    /// index. Some of them may have been skipped.
    std::map<std::size_t, explore::Overload> overloads = {};
    /// The --want conditions, and the recommendation for them. Both are empty without --want.
    std::vector<explore::Wish> wishes = {};
    std::optional<explore::Recommendation> choice = {};
    /// For printing commands: the program's name, and the arguments that select the story, such as
    /// `typical.json --set worker.count=4`.
    std::string program;
    std::string story;
    /// The totals to show in extra columns, each divided by the number of messages.
    std::vector<std::string> per_message = {};
    bool shows_partitions = false;
};

/// The text printed before the sweep starts: `typical: 15 combinations × 3 seeds = 45 trials of …`.
/// A warning follows for each overload. Identical warnings are printed once.
std::string sweep_plan(const explore::Grid& grid, const explore::Seeds& seeds,
                       const std::map<std::size_t, explore::Overload>& overloads, const Look& look);

/// Describes an overloaded combination: `worker.count=1: your workers manage 0.07 a second, 40
/// arrive; …`
std::string overload_text(const explore::Grid& grid, std::size_t combination,
                          const explore::Overload& overload);

std::string sweep_text(const Swept& swept, const Look& look);
std::string sweep_csv(const Swept& swept);
/// The lag over time as CSV, with one row for each time bucket of each combination.
std::string lag_csv(const Swept& swept);
std::string sweep_document(const Swept& swept);
/// An SVG chart of the share of messages processed twice against the time to recover from a crash.
/// If no recovery was measured, the x axis shows a varied setting instead.
std::string sweep_picture(const Swept& swept);

/// Whether a measure counts something that many systems never have. The terminal table shows it
/// only if it occurs or --want names it.
inline bool is_occasional(explore::Measure measure) {
    return measure >= explore::Measure::dead_letters;
}

/// The names of the varied settings, shortened to their last key where that is unambiguous.
std::vector<std::string> short_names(const std::vector<explore::Axis>& axes);

/// The varied settings whose values all gave the same trials, for every value of the other
/// settings.
std::vector<std::string> without_effect(const Swept& swept);

/// Formats a measured value: `2m30s`, `1,204` or `never`. Gives `-` if no trial measured it, and
/// `?` if the trials were cut short.
std::string reading_text(const explore::Reading& reading, explore::MeasureInfo::Unit unit);
/// Returns Tone::bad for results that no system should have, such as lost or duplicated messages. A
/// slow result stays plain, because only the user knows what is too slow.
Tone reading_tone(const explore::Reading& reading, explore::Measure measure);

/// One labelled paragraph of a sweep's recommendation. A command has no label and is not wrapped.
struct ChoiceLine {
    std::string label;
    std::string text;
    bool is_command = false;
};
std::vector<ChoiceLine> choice_lines(const Swept& swept);

}  // namespace redeliver::reports
