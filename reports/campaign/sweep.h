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

/// What came of a sweep: as a table, for spreadsheets and programs, and as a picture.
namespace redeliver::reports {

struct Swept {
    const scenarios::Grid& grid;
    scenarios::Seeds seeds;  ///< Of each combination.
    /// Of each combination; one without seeds was never tried.
    std::vector<scenarios::Measurement> table;
    /// Combinations to whose workers too much comes; not all of them were tried.
    std::map<std::size_t, scenarios::Overload> overloads = {};
    /// Nothing when nothing was wanted.
    std::vector<scenarios::Wish> wishes = {};
    std::optional<scenarios::Recommendation> choice = {};
    /// `redeliver`, and how it is told of the story: `typical.json --set worker.count=4`.
    std::string program;
    std::string story;
    /// The totals that get a column, divided by the messages.
    std::vector<std::string> per_message = {};
    bool shows_partitions = false;
};

/// What there is to do, before it is done: `typical: 15 combinations × 3 seeds = 45 trials of …`,
/// and a line for each load that is too much, whatever else differs.
std::string sweep_plan(const scenarios::Grid& grid, const scenarios::Seeds& seeds,
                       const std::map<std::size_t, scenarios::Overload>& overloads,
                       const Look& look);

/// `worker.count=1: your workers manage 0.07 a second, 40 arrive; …`
std::string overload_text(const scenarios::Grid& grid, std::size_t combination,
                          const scenarios::Overload& overload);

std::string sweep_text(const Swept& swept, const Look& look);
std::string sweep_csv(const Swept& swept);
/// A row for each bucket of the lag of each combination.
std::string lag_csv(const Swept& swept);
std::string sweep_document(const Swept& swept);
/// SVG: what is worked on twice against how soon a crash is recovered from.
std::string sweep_picture(const Swept& swept);

/// Whether a measure counts something that many systems never have. It is shown only if it occurs.
inline bool is_occasional(scenarios::Measure measure) {
    return measure >= scenarios::Measure::dead_letters;
}

/// The names of the varied settings, as short as they can be told apart.
std::vector<std::string> short_names(const std::vector<scenarios::Axis>& axes);

/// Settings of which no value made any difference, whatever the others were.
std::vector<std::string> without_effect(const Swept& swept);

/// `2m30s`, `never`, `-` where nothing showed it, `1,204`.
std::string reading_text(const scenarios::Reading& reading, scenarios::MeasureInfo::Unit unit);
/// Bad is what no system should do. What is merely slow is for its owner to say.
Tone reading_tone(const scenarios::Reading& reading, scenarios::Measure measure);

/// What is said of the choice, each a paragraph under a label; commands stand alone.
struct ChoiceLine {
    std::string label;
    std::string text;
    bool is_command = false;
};
std::vector<ChoiceLine> choice_lines(const Swept& swept);

}  // namespace redeliver::reports
