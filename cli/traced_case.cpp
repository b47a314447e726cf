#include "cli/traced_case.h"

#include <fmt/format.h>

#include "cli/errors.h"
#include "cli/files.h"
#include "explore/explain/neighbours.h"
#include "reports/exports/exports.h"
#include "reports/text/words.h"
#include "reports/trace/neighbours.h"

namespace redeliver::cli {

namespace {

/// Rows of the tables times steps of the window. All rows are compared after every command that a
/// server runs, and so many take about two seconds.
constexpr std::uint64_t most_row_steps = 10'000'000;

std::uint64_t rows_of(const scenarios::StateSnapshot& state) {
    std::uint64_t rows = 0;
    for (const auto& table : state.tables) rows += table.rows.size();
    return rows;
}

/// As reports::trace_of, but starts again with a smaller window if the tables at the first step are
/// too large for this one.
reports::Trace fitted_trace_of(const reports::Trial& trial, const scenarios::States& states,
                               const std::optional<reports::WhyBroken>& why,
                               reports::TraceWindow window) {
    std::optional<std::uint64_t> rows;
    bool fits = true;
    const auto checked_states = [&](sim::StepNumber first, sim::StepNumber last,
                                    const scenarios::StateVisitor& visit) {
        states(first, last, [&](const auto& state) {
            if (!visit(state)) return false;  // The trace goes without tables.
            if (!rows) rows = rows_of(state);
            fits = *rows * (last - first) <= most_row_steps;
            return fits;
        });
    };
    reports::Trace trace = reports::trace_of(trial, checked_states, why, window);
    if (fits) return trace;
    window.most = static_cast<std::uint32_t>(most_row_steps / *rows);
    return reports::trace_of(trial, states, why, window);
}

}  // namespace

reports::Trace traced_case(scenarios::TrialRunner& runner, const scenarios::Case& of,
                           const std::optional<reports::WhyBroken>& why, const std::string& replay,
                           scenarios::Hints hints, const reports::TraceWindow& window,
                           WindowSize size) {
    const scenarios::TrialResult result =
        runner.run(of.scenario, of.plan, of.seed, scenarios::Level::everything);
    if (window.around > result.steps)
        throw UsageError(fmt::format("--around: found '{}', allowed is a step from 1 to {}",
                                     window.around, result.steps));
    const reports::Trial trial{of.scenario, of.plan, of.seed, result};
    const scenarios::States states = runner.states_of(of.scenario, of.plan, of.seed);
    reports::Trace trace = size == WindowSize::exact ? reports::trace_of(trial, states, why, window)
                                                     : fitted_trace_of(trial, states, why, window);
    trace.commands = {replay};
    if (why) reports::add_explanation(*why, replay, trace);
    if (hints == scenarios::Hints::hidden) return trace;
    reports::NeighboursOfTrace neighbours(*result.recording, replay);
    visit_neighbours(runner, of, result,
                     why ? why->explanation.suggestions() : std::vector<scenarios::Variation>(),
                     [&](const scenarios::Neighbour& each) { neighbours.add(each); });
    trace.neighbours = std::move(neighbours).take();
    return trace;
}

void write_page(scenarios::TrialRunner& runner, explore::ExplainedCase& explained) {
    const std::filesystem::path folder = std::filesystem::path(*explained.file).parent_path();
    reports::Trace trace =
        traced_case(runner, explained.shrunk.best,
                    reports::WhyBroken{explained.shrunk.breakage.promise, explained.explanation},
                    reports::replay_command(explained), explained.explanation.hints);
    trace.explanation->shrunk = reports::smallness(explained);
    trace.explanation->original = system_of(explained.shrunk.best.scenario).program() + " replay " +
                                  reports::shell_word((folder / "case.json").string());
    write_file(folder / "trace.jsonl", write_trace(trace));
    write_file(folder / "report.html", html(trace));
    explained.page = fmt::format("{}#step={}", (folder / "report.html").string(),
                                 explained.broken().verdict.step);
}

}  // namespace redeliver::cli
