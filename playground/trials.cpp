#include "playground/trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "explore/course/crash_points.h"
#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/search/replay_settings.h"
#include "reports/campaign/exploration_parts.h"
#include "reports/campaign/surprise_block.h"
#include "reports/exports/exports.h"
#include "reports/text/words.h"
#include "reports/trace/traced_case.h"
#include "reports/trial/document_words.h"
#include "reports/trial/fix_text.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::playground {

namespace {

using explore::Conclusion;
using explore::Expected;
using reports::Json;
using scenarios::Scenario;

/// Converts a TrialChoice to JSON. The seed is a string, because a JavaScript number has only 53
/// bits.
Json choice_json(const TrialChoice& choice) {
    return {{"seed", std::to_string(choice.seed)}, {"set", choice.settings}};
}

/// Lists the counts of each promise. For a violated promise, `first_violation` returns the trial to
/// replay.
template <class Counts, class FirstViolation>
Json promises_json(const Scenario& story, const std::vector<Counts>& promises,
                   const FirstViolation& first_violation) {
    Json list = Json::list();
    for (const Counts& each : promises) {
        if (each.expected == Expected::nothing && each.violated == 0) continue;
        list.add(Json{{"name", each.name},
                      {"sentence", sentence_of(story, each.name)},
                      {"is_required", each.expected != Expected::nothing},
                      // A promise that no trial has challenged must not be shown as held.
                      {"held", each.tested == 0 ? 0 : each.held},
                      {"violated", each.violated},
                      {"excused", each.excused},
                      {"first", each.violated > 0 ? choice_json(first_violation(each)) : Json()}});
    }
    return list;
}

std::string set_options(const std::vector<std::string>& settings) {
    std::string options;
    for (const std::string& setting : settings) options += " --set " + reports::shell_word(setting);
    return options;
}

std::string command_for(std::string_view verb, const OpenStory& open) {
    return fmt::format("redeliver {} {}{}", verb, reports::shell_word(open.file),
                       set_options(open.settings));
}

std::string replay_command(const OpenStory& open, const TrialChoice& choice) {
    return fmt::format("{} --seed {}{}", command_for("replay", open), choice.seed,
                       set_options(choice.settings));
}

struct Trial {
    scenarios::Case recorded;
    explore::TrialResult result;
};

Trial run_trial(explore::TrialRunner& runner, Scenario story, const TrialChoice& choice,
                explore::Level level) {
    scenarios::apply_settings(story, choice.settings);
    const scenarios::Plan plan = plan_of(runner, story, choice.seed);
    explore::TrialResult result = runner.run(story, plan, choice.seed, level);
    return {explore::make_case(story, plan, choice.seed, result), std::move(result)};
}

/// The script's line at which a step happens, or 0 if it has none or the trace omits the step.
std::uint32_t script_line_at(const reports::Trace& trace, sim::StepNumber number) {
    const auto step = std::ranges::find(trace.steps, number, &reports::TraceStep::number);
    return step == trace.steps.end() ? 0 : step->script_line;
}

Json violation_json(const reports::Trace& trace, const reports::TracePromise& promise) {
    // Leave out the last sentence, which only repeats the evidence.
    Json why = Json::list();
    Json lines = Json::list();
    for (std::size_t at = 0; at + 1 < promise.why.size(); ++at) {
        why.add(promise.why[at].text);
        lines.add(script_line_at(trace, promise.why[at].step));
    }
    return {{"name", promise.name},
            {"is_required", promise.expected != "nothing"},
            {"evidence", promise.subject + (promise.subject.empty() ? "" : " ") + promise.evidence},
            {"why", why},
            {"lines", lines}};
}

Json places_json(const reports::Trace& trace) {
    Json places = Json::list();
    for (const reports::TraceFault& fault : trace.faults)
        if (const auto& place = fault.place)
            places.add(Json{{"line", place->line}, {"side", place->side}, {"label", place->label}});
    return places;
}

Json unreached_json(const Scenario& story, const explore::Coverage& coverage) {
    return reports::json_list(
        unreached_points(story, coverage),
        [](const scenarios::CoveragePoint& point) { return Json(point.path); });
}

Json edit_json(const explore::Variation::Edit& edit) {
    return {{"path", edit.path}, {"before", edit.before.value_or("")}, {"after", edit.after}};
}

Json fix_json(const explore::Variation& change) {
    return {{"is_proven", change.is_fix()},
            {"summary", reports::fix_summary(change)},
            {"proof", change.proof.is_finished ? reports::proof_text(change.proof) : ""},
            {"also_breaks", change.also_breaks},
            {"edits", reports::json_list(change.edits, edit_json)},
            {"set", change.settings()}};
}

Json rejection_json(const explore::Rejection& rejection) {
    return reports::rejection_text(rejection);
}

}  // namespace

Json run_seeds(const OpenStory& open, const Progress& progress) {
    const Scenario& story = open.story;
    std::uint64_t begun = 0;
    const auto attend = [&](const explore::Whereabouts& trial) {
        if (trial.at == sim::Instant{})
            progress(std::min<std::uint64_t>(begun++, story.seeds), story.seeds);
    };
    const explore::StoryResult result =
        explore::run_story(story, {.seeds = story.seeds, .attend = attend});
    const auto first = [](const explore::PromiseResult& promise) {
        return TrialChoice{promise.first_violating_seed.value()};
    };
    const Conclusion outcome = result.as_expected() ? Conclusion::as_expected
                               : result.is_wrong()  ? Conclusion::wrong
                                                    : Conclusion::inconclusive;
    std::vector<std::string> remarks;
    for (const explore::SurpriseReport& surprise : result.surprises)
        if (surprise.what != explore::Surprise::promise_broken)
            remarks.push_back(reports::sentence(surprise, result, nullptr));
    const std::string tried =
        result.faults == 0
            ? fmt::format("{} without a fault", reports::counted(result.seeds, "seed"))
            : fmt::format("{} with the story's own faults; {} of {} fired",
                          reports::counted(result.seeds, "seed"),
                          reports::grouped(result.faults_struck), reports::grouped(result.faults));
    return {{"outcome", reports::document_word(outcome)},
            {"trials", result.seeds},
            {"tried", std::vector{tried}},
            {"remarks", remarks},
            {"notes", design_notes(story, result.coverage)},
            {"unreached", unreached_json(story, result.coverage)},
            {"promises", promises_json(story, result.promises, first)},
            {"command", command_for("run", open)}};
}

Json prove(const OpenStory& open, std::vector<scenarios::FaultVariant> kinds,
           const Progress& progress) {
    const Scenario& story = open.story;
    std::string command = command_for("explore", open);
    std::ranges::sort(kinds);
    kinds.erase(std::ranges::unique(kinds).begin(), kinds.end());
    for (const scenarios::FaultVariant kind : kinds)
        command += fmt::format(" --only {}", scenarios::info_of(kind).name);
    const auto choice = kinds.empty() ? explore::FaultChoice::all : explore::FaultChoice::narrowed;
    const auto strategy =
        explore::enumerate(story, {.variants = std::move(kinds), .stops_at_broken_baseline = true});
    const std::uint64_t total = strategy->scope().singles + strategy->scope().overlaps.value_or(0);
    std::uint64_t begun = 0;
    const auto attend = [&](const explore::Whereabouts& trial) {
        if (trial.at == sim::Instant{}) progress(std::min(begun++, total), total);
    };
    const explore::Exploration result = explore::explore(story, *strategy, {.attend = attend});
    const reports::Explored explored{story, "enumerate", result, 0, choice};
    const auto first = [&](const explore::ExploredPromise& promise) {
        const explore::Finding& finding = promise.first.value();
        return TrialChoice{finding.seed, settings_to_replay(finding, story, *strategy)};
    };
    std::vector<std::string> tried;
    for (const reports::Fact& fact : reports::facts_of(explored)) {
        if (fact.label == "faults" || fact.label == "coverage") tried.push_back(fact.text);
        if (fact.label == "races") tried.push_back("races: " + fact.text);
    }
    const bool is_explained = std::ranges::any_of(result.promises, [](const auto& each) {
        return each.expected == Expected::holds && each.violated > 0;
    });
    return {{"outcome", reports::document_word(explored.judgement.outcome)},
            {"trials", result.tried},
            {"tried", tried},
            {"remarks", is_explained ? Json::list() : Json(explored.judgement.sentences)},
            {"notes", explored.judgement.notes},
            {"unreached", unreached_json(story, result.coverage)},
            {"has_all_faults", choice == explore::FaultChoice::all},
            {"promises", promises_json(story, result.promises, first)},
            {"command", command}};
}

Json crash_trial(const Scenario& story, const std::string& path, std::string_view side) {
    const explore::BaseTrial base(story, 1);
    for (const auto& [message, positions] : base.recording().positions) {
        // A pinned fault's `occurrence` counts all steps of the handler that have the same text, so
        // count them the same way here.
        std::map<std::string, std::uint32_t> occurrences;
        for (const auto& position : positions) {
            const model::HandlerLine& line = *position.line;
            if (position.is_finished || line.kind != model::HandlerLine::Kind::step) continue;
            const std::uint32_t occurrence = ++occurrences[line.handler + ' ' + line.words];
            if (line.path != path) continue;
            return choice_json(
                {base.seed(),
                 {fmt::format(
                     R"(faults={{"{}":"{}us","pinned":[{{"{}":"{}","in":"{}","subject":"{}","occurrence":{},"crash":{{}}}}]}})",
                     base.scenario().faults.until ? "until" : "start_until",
                     faults_until(base.scenario()).count(), side, line.words, line.handler,
                     base.recording().text(message), occurrence)}});
        }
    }
    throw scenarios::BadInput(
        {}, "this step never runs in seed 1 without another fault, so one crash cannot come there");
}

Json replay(const OpenStory& open, const TrialChoice& choice) {
    explore::TrialRunner runner;
    const Trial trial = run_trial(runner, open.story, choice, explore::Level::everything);
    const auto no_tables = [](sim::StepNumber, sim::StepNumber, const explore::StateVisitor&) {};
    const reports::Trace trace =
        reports::trace_of({trial.recorded.scenario, trial.recorded.plan, choice.seed, trial.result},
                          no_tables, {}, {.most = 1});
    Json broken = Json::list();
    for (const reports::TracePromise& each : trace.promises)
        if (each.verdict == "violated") broken.add(violation_json(trace, each));
    return {{"fingerprint", fmt::format("{:016x}", trial.result.fingerprint)},
            {"command", replay_command(open, choice)},
            {"is_conclusive", explore::is_conclusive(trial.result)},
            {"places", places_json(trace)},
            {"broken", broken}};
}

Json explain(const OpenStory& open, const TrialChoice& choice,
             const std::optional<std::string>& promise, bool gives_hints,
             const Progress& progress) {
    explore::TrialRunner runner;
    std::uint64_t begun = 0;
    runner.attend([&](const explore::Whereabouts&) { progress(begun++, 0); });
    const scenarios::Case recorded =
        run_trial(runner, open.story, choice, explore::Level::ledger).recorded;
    const auto hints = gives_hints ? explore::Hints::given : explore::Hints::hidden;
    auto explained = promise ? explore::explain_briefly(runner, recorded, *promise, explore::brief,
                                                        hints, &open.story)
                             : std::nullopt;
    if (!explained) {
        const reports::Trace trace = reports::traced_case(
            runner, recorded, {}, replay_command(open, choice), explore::Hints::hidden);
        return {{"page", html(trace)}, {"fixes", Json::list()}};
    }
    explained->file = "shrunk.json";
    const reports::Trace trace = reports::traced_case(runner, *explained);
    const auto broken = std::ranges::find(trace.promises, *promise, &reports::TracePromise::name);
    return {
        {"page", html(trace)},
        {"violation", violation_json(trace, *broken)},
        {"places", places_json(trace)},
        {"needs_fault", !trace.faults.empty()},
        {"shrunk", write_case(explained->shrunk.best)},
        {"is_complete", explained->explanation.extent == explore::Explanation::Extent::complete},
        {"fixes", reports::json_list(explained->explanation.suggestions(), fix_json)},
        {"rejected", reports::json_list(explained->explanation.rejected, rejection_json)}};
}

}  // namespace redeliver::playground
