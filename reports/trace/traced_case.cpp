#include "reports/trace/traced_case.h"

#include <fmt/format.h>

#include "explore/explain/neighbours.h"
#include "reports/trace/neighbours.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::reports {

namespace {

/// The limit on table rows times steps in the window. All rows are compared after every command
/// that a server runs, and this many comparisons take about two seconds.
constexpr std::uint64_t most_row_steps = 10'000'000;

std::uint64_t rows_of(const scenarios::StateSnapshot& state) {
    std::uint64_t rows = 0;
    for (const auto& table : state.tables) rows += table.rows.size();
    return rows;
}

/// Like trace_of, but starts again with a smaller window if the tables are too large for this one.
/// Their size is measured at the first step.
Trace fitted_trace_of(const Trial& trial, const explore::States& states,
                      const std::optional<WhyBroken>& why, TraceWindow window) {
    std::optional<std::uint64_t> rows;
    bool fits = true;
    const auto checked_states = [&](sim::StepNumber first, sim::StepNumber last,
                                    const explore::StateVisitor& visit) {
        states(first, last, [&](const auto& state) {
            if (!visit(state)) return false;  // trace_of wants no more tables.
            if (!rows) rows = rows_of(state);
            fits = *rows * (last - first) <= most_row_steps;
            return fits;
        });
    };
    Trace trace = trace_of(trial, checked_states, why, window);
    if (fits) return trace;
    window.most = static_cast<std::uint32_t>(most_row_steps / *rows);
    return trace_of(trial, states, why, window);
}

}  // namespace

Trace traced_case(explore::TrialRunner& runner, const scenarios::Case& of,
                  const std::optional<WhyBroken>& why, const std::string& replay,
                  explore::Hints hints, const TraceWindow& window, WindowSize size) {
    const explore::TrialResult result =
        runner.run(of.scenario, of.plan, of.seed, explore::Level::everything);
    if (window.around > result.steps)
        throw scenarios::BadInput(
            {"--around"},
            fmt::format("found '{}', allowed is a step from 1 to {}", window.around, result.steps));
    const Trial trial{of.scenario, of.plan, of.seed, result};
    const explore::States states = runner.states_of(of.scenario, of.plan, of.seed);
    Trace trace = size == WindowSize::exact ? trace_of(trial, states, why, window)
                                            : fitted_trace_of(trial, states, why, window);
    trace.commands = {replay};
    if (why) add_explanation(*why, replay, trace);
    if (hints == explore::Hints::hidden) return trace;
    NeighboursOfTrace neighbours(*result.recording, replay);
    visit_neighbours(runner, of, result,
                     why ? why->explanation.suggestions() : std::vector<explore::Variation>(),
                     [&](const explore::Neighbour& each) { neighbours.add(each); });
    trace.neighbours = std::move(neighbours).take();
    return trace;
}

Trace traced_case(explore::TrialRunner& runner, const explore::ExplainedCase& explained) {
    Trace trace = traced_case(runner, explained.shrunk.best,
                              WhyBroken{explained.shrunk.breakage.promise, explained.explanation},
                              replay_command(explained), explained.explanation.hints);
    trace.explanation->shrunk = smallness(explained);
    return trace;
}

}  // namespace redeliver::reports
