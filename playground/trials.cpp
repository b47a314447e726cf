#include "playground/trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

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

namespace redeliver::playground {

namespace {

using reports::Json;
using scenarios::Conclusion;
using scenarios::Expected;
using scenarios::Scenario;

/// Seeds are text, because a JavaScript number has only 53 bits.
Json choice_json(const TrialChoice& choice) {
    return {{"seed", std::to_string(choice.seed)}, {"set", choice.settings}};
}

/// `first_violation` gives the trial for a promise that is broken.
template <class Counts, class FirstViolation>
Json promises_json(const Scenario& story, const std::vector<Counts>& promises,
                   const FirstViolation& first_violation) {
    Json list = Json::list();
    for (const Counts& each : promises) {
        if (each.expected == Expected::nothing && each.violated == 0) continue;
        list.add(Json{{"name", each.name},
                      {"sentence", sentence_of(story, each.name)},
                      {"is_required", each.expected != Expected::nothing},
                      {"held", each.held},
                      {"violated", each.violated},
                      {"excused", each.excused},
                      {"first", each.violated > 0 ? choice_json(first_violation(each)) : Json()}});
    }
    return list;
}

std::string command_for(std::string_view verb, const Scenario& story) {
    return fmt::format("redeliver {} {}", verb, reports::shell_word(story.name + ".json"));
}

std::string replay_command(const Scenario& story, const TrialChoice& choice) {
    std::string command = fmt::format("{} --seed {}", command_for("replay", story), choice.seed);
    for (const std::string& setting : choice.settings)
        command += " --set " + reports::shell_word(setting);
    return command;
}

struct Trial {
    scenarios::Case recorded;
    scenarios::TrialResult result;
};

Trial run_trial(scenarios::TrialRunner& runner, Scenario story, const TrialChoice& choice) {
    scenarios::apply_settings(story, choice.settings);
    const scenarios::Plan plan = plan_of(runner, story, choice.seed);
    scenarios::TrialResult result = runner.run(story, plan, choice.seed, scenarios::Level::ledger);
    return {make_case(story, plan, choice.seed, result), std::move(result)};
}

Json fix_json(const scenarios::Variation& change) {
    std::vector<std::string> settings;
    settings.reserve(change.edits.size());
    for (const auto& edit : change.edits) settings.push_back(edit.path + "=" + edit.after);
    if (settings.empty()) settings.push_back(change.setting);
    return {{"is_proven", change.is_fix()},
            {"summary", reports::fix_summary(change)},
            {"proof", change.proof.is_finished ? reports::proof_text(change.proof) : ""},
            {"also_breaks", change.also_breaks},
            {"set", settings}};
}

}  // namespace

Json run_seeds(const Scenario& story, const Progress& progress) {
    std::uint64_t begun = 0;
    const auto attend = [&](const scenarios::Whereabouts& trial) {
        if (trial.at == sim::Instant{})
            progress(std::min<std::uint64_t>(begun++, story.seeds), story.seeds);
    };
    const scenarios::StoryResult result =
        run_story(story, {.seeds = story.seeds, .attend = attend});
    const auto first = [](const scenarios::PromiseResult& promise) {
        return TrialChoice{promise.first_violating_seed.value()};
    };
    const Conclusion outcome = result.as_expected() ? Conclusion::as_expected
                               : result.is_wrong()  ? Conclusion::wrong
                                                    : Conclusion::inconclusive;
    std::vector<std::string> remarks;
    for (const scenarios::SurpriseReport& surprise : result.surprises)
        if (surprise.what != scenarios::Surprise::promise_broken)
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
            {"promises", promises_json(story, result.promises, first)},
            {"command", command_for("run", story)}};
}

Json prove(const Scenario& story, std::vector<scenarios::FaultVariant> kinds,
           const Progress& progress) {
    std::string command = command_for("explore", story);
    std::ranges::sort(kinds);
    kinds.erase(std::ranges::unique(kinds).begin(), kinds.end());
    for (const scenarios::FaultVariant kind : kinds)
        command += fmt::format(" --only {}", scenarios::info_of(kind).name);
    const auto choice =
        kinds.empty() ? scenarios::FaultChoice::all : scenarios::FaultChoice::narrowed;
    const auto strategy = scenarios::enumerate(
        story, {.variants = std::move(kinds), .stops_at_broken_baseline = true});
    const std::uint64_t total = strategy->scope().singles + strategy->scope().overlaps.value_or(0);
    std::uint64_t begun = 0;
    const auto attend = [&](const scenarios::Whereabouts& trial) {
        if (trial.at == sim::Instant{}) progress(std::min(begun++, total), total);
    };
    const scenarios::Exploration result = scenarios::explore(story, *strategy, {.attend = attend});
    const reports::Explored explored{story, "enumerate", result, 0, choice};
    const auto first = [&](const scenarios::ExploredPromise& promise) {
        const scenarios::Finding& finding = promise.first.value();
        return TrialChoice{finding.seed, settings_to_replay(finding, story, *strategy)};
    };
    std::vector<std::string> tried;
    for (const reports::Fact& fact : reports::facts_of(explored)) {
        if (fact.label == "singles" || fact.label == "coverage") tried.push_back(fact.text);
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
            {"has_all_faults", choice == scenarios::FaultChoice::all},
            {"promises", promises_json(story, result.promises, first)},
            {"command", command}};
}

Json replay(const Scenario& story, const TrialChoice& choice) {
    scenarios::TrialRunner runner;
    const Trial trial = run_trial(runner, story, choice);
    Json broken = Json::list();
    for (const scenarios::PromiseVerdict& each : trial.result.verdicts)
        if (each.verdict.holds == properties::Holds::violated)
            broken.add(Json{{"name", each.name},
                            {"is_required", expected_of(trial.recorded.scenario, each.name) !=
                                                Expected::nothing}});
    return {{"fingerprint", fmt::format("{:016x}", trial.result.fingerprint)},
            {"command", replay_command(story, choice)},
            {"broken", broken}};
}

Json explain(const Scenario& story, const TrialChoice& choice,
             const std::optional<std::string>& promise, bool gives_hints,
             const Progress& progress) {
    scenarios::TrialRunner runner;
    std::uint64_t begun = 0;
    runner.attend([&](const scenarios::Whereabouts&) { progress(begun++, 0); });
    const scenarios::Case recorded = run_trial(runner, story, choice).recorded;
    const auto hints = gives_hints ? scenarios::Hints::given : scenarios::Hints::hidden;
    auto explained = promise ? explore::explain_briefly(runner, recorded, *promise, explore::brief,
                                                        hints, &story)
                             : std::nullopt;
    if (!explained) {
        const reports::Trace trace = reports::traced_case(
            runner, recorded, {}, replay_command(story, choice), scenarios::Hints::hidden);
        return {{"page", html(trace)}, {"fixes", Json::list()}};
    }
    explained->file = "shrunk.json";
    const reports::Trace trace = reports::traced_case(runner, *explained);
    const auto broken = std::ranges::find(trace.promises, *promise, &reports::TracePromise::name);
    const std::string evidence =
        broken->subject + (broken->subject.empty() ? "" : " ") + broken->evidence;
    return {
        {"page", html(trace)},
        {"evidence", evidence},
        {"shrunk", write_case(explained->shrunk.best)},
        {"is_complete", explained->explanation.extent == scenarios::Explanation::Extent::complete},
        {"fixes", reports::json_list(explained->explanation.suggestions(), fix_json)}};
}

}  // namespace redeliver::playground
