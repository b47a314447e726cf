#include "reports/trace/neighbours.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <ranges>

#include "reports/steps/describe.h"
#include "reports/text/words.h"
#include "reports/trial/document_words.h"
#include "reports/trial/fix_text.h"

namespace redeliver::reports {

namespace {

using explore::Explanation;
using explore::OneChange;
using explore::TrialResult;
using scenarios::Recording;

/// Whether both recordings have the same nodes, and give the same ids to the names that both have.
bool have_same_ids(const Recording& one, const Recording& other) {
    const auto shared = std::min(one.names.size(), other.names.size());
    return one.nodes == other.nodes && std::ranges::equal(one.names | std::views::take(shared),
                                                          other.names | std::views::take(shared));
}

bool say_the_same(const TraceStep& one, const TraceStep& other) {
    return one.kind == other.kind && one.actor == other.actor && one.what == other.what &&
           one.about == other.about;
}

/// The first step of `neighbour` that differs from the trial's, or `no_step`.
sim::StepNumber first_difference(const Recording& trial, const Recording& neighbour) {
    const bool alike = have_same_ids(trial, neighbour);
    for (std::size_t i = 0; i < neighbour.steps.size(); ++i) {
        const sim::Step& step = neighbour.steps[i];
        if (i >= trial.steps.size()) return step.number;
        // Compare bytes first: most steps are identical, and building their text is slow.
        const bool is_equal = alike && std::memcmp(&trial.steps[i], &step, sizeof(sim::Step)) == 0;
        if (!is_equal &&
            !say_the_same(trace_step(trial, trial.steps[i]), trace_step(neighbour, step)))
            return step.number;
    }
    return sim::no_step;
}

/// The steps that a timeline shows. Empty if there are too many to keep.
std::vector<TraceStep> shown_steps(const Recording& recording) {
    std::vector<const sim::Step*> steps;
    for (const sim::Step& step : recording.steps) {
        if (!is_shown(recording, step)) continue;
        if (steps.size() == most_neighbour_steps) return {};
        steps.push_back(&step);
    }
    std::vector<TraceStep> shown;
    shown.reserve(steps.size());
    for (const sim::Step* const step : steps) shown.push_back(trace_step(recording, *step));
    return shown;
}

std::string title_of(const OneChange& change) {
    if (change.without_fault) return fmt::format("without fault {}", *change.without_fault + 1);
    return fmt::format("{} = {}", change.path, change.value);
}

std::string title_of(const explore::Variation& change) {
    std::string title = change.says;
    if (title.empty())
        title = std::string(change.setting).replace(change.setting.find('='), 1, " = ");
    return change.is_fix() ? title + limits_text(change) : title;
}

/// The `replay` option that applies this change.
std::string option_of(const OneChange& change) {
    if (change.without_fault) return fmt::format("--without-fault {}", *change.without_fault + 1);
    return fmt::format("--set {}", shell_word(change.setting()));
}

}  // namespace

void NeighboursOfTrace::add(const explore::Neighbour& neighbour) {
    const auto& [change, tells, changed, result, suggestion] = neighbour;
    const Trial trial{changed.scenario, changed.plan, changed.seed, result};
    TraceNeighbour added{
        .path = change.path,
        .value = change.value,
        .title = suggestion == nullptr ? title_of(change) : title_of(*suggestion),
        .command = fmt::format(
            "{} {}", replay_, suggestion == nullptr ? option_of(change) : set_options(*suggestion)),
        .outcome = std::string(document_word(judge(trial).outcome)),
        .verdicts = {},
        .totals = {},
        .first_difference = first_difference(trial_, *result.recording),
        .steps = result.steps,
        .shown = shown_steps(*result.recording)};
    for (const auto& each : result.verdicts)
        added.verdicts[std::string(each.name)] = properties::text(each.verdict.holds);
    for (const auto& total : result.totals) added.totals[std::string(total.name)] = total.value;
    all_.push_back({std::move(added), tells});
}

std::vector<TraceNeighbour> NeighboursOfTrace::take() && {
    std::ranges::stable_sort(all_, {}, &Found::tells);
    std::vector<TraceNeighbour> kept;
    std::size_t steps = 0;
    for (auto& [neighbour, tells] : all_) {
        const bool says_something = tells != explore::Neighbour::Tells::nothing;
        if (kept.size() == most_neighbours || (kept.size() >= fewest_neighbours && !says_something))
            break;
        steps += neighbour.shown.size();
        if (steps > most_neighbour_steps) neighbour.shown.clear();
        kept.push_back(std::move(neighbour));
    }
    return kept;
}

void add_explanation(const WhyBroken& why, const std::string& replay, Trace& trace) {
    const Explanation& explanation = why.explanation;
    using Need = explore::FaultNeed::Need;
    for (std::size_t fault = 0; fault < explanation.faults.size(); ++fault) {
        TraceFault& told = trace.faults.at(fault);
        told.need = explanation.faults[fault].need == Need::needed ? "needed" : "not_needed";
        told.command = fmt::format("{} --without-fault {}", replay, fault + 1);
    }
    TraceExplanation& added = trace.explanation.emplace();
    added.promise = why.promise;
    for (const explore::Variation& each : explanation.passing)
        added.passing.push_back(title_of(each));
    if (explanation.passing.empty())
        for (const explore::Variation& each : explanation.partial)
            if (each.proof.is_finished) added.closest.push_back(fix_summary(each));
    for (const explore::Rejection& each : explanation.rejected)
        added.closest.push_back(rejection_text(each));
    const explore::LastChance& chance = explanation.last_chance;
    TraceChance& last = added.chance.emplace();
    // The budget may have run out before any continuation was tried.
    last.futures = chance.back_to == sim::no_step ? 0 : chance.futures;
    last.after = chance.after;
    last.is_halved = chance.search == explore::LastChance::Search::halving;
    if (chance.after == sim::no_step) {
        last.back_to = chance.back_to;
        return;
    }
    last.keeping = chance.keeping;
    last.command =
        fmt::format("{} --branch-after {} --branch-seed {}", replay, chance.after, chance.seed);
}

}  // namespace redeliver::reports
