#include "exercises/story_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/search/exploration_judgement.h"
#include "reports/text/words.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/reader.h"
#include "scenarios/format/script_files.h"
#include "scenarios/json/parse.h"
#include "sim/ensure.h"

namespace redeliver::exercises {

using scenarios::json::Value;

namespace {

/// Grading starts at --seed times this number, far from the seeds that `run` tries by default.
constexpr std::uint64_t seeds_for_a_class = 1'000'000;

/// Returns the story that the exercise hands out, with the student's settings copied in. Only its
/// name, description and system are kept, because the check supplies the workload, faults and
/// promises.
Value system_with(const Exercise& exercise, const Answer& answer) {
    const Value written = scenarios::json::parse(answer.text, answer.file);
    Value story = *exercise.story;
    std::erase_if(story.children, [](const Value& member) {
        return member.key != "name" && member.key != "story" && member.key != "system";
    });
    for (const std::string& path : exercise.may_change) {
        const Value* const theirs = setting_in(written, path);
        // The defaults are a correct design, so an empty story would earn full points.
        if (theirs == nullptr)
            throw scenarios::BadInput(
                {.file = answer.file},
                fmt::format("{} is missing; keep every setting that the task sheet lists", path));
        auto* const ours = const_cast<Value*>(setting_in(story, path));
        sim::ensure(ours != nullptr, "a starter has every setting that students may change");
        ours->kind = theirs->kind;
        ours->text = theirs->text;
        ours->children = theirs->children;
    }
    return story;
}

/// Returns a story with the student's handlers inside the grader's script.
Value script_with(const Exercise& exercise, const Answer& answer) {
    Value story = scenarios::json::story_of_script(answer.text, answer.file);
    std::vector<Value>& system = std::ranges::find(story.children, "system", &Value::key)->children;
    std::ranges::find(system, scenarios::json::script_file_text, &Value::key)->key = "source";
    system.push_back(
        {.kind = Value::Kind::text, .key = "given", .text = std::string(exercise.script->grader)});
    return story;
}

scenarios::Scenario scenario_of(const Value& story, const Answer& answer) {
    try {
        // The name of a script would have the text read as one.
        return scenarios::read_scenario(scenarios::json::print(story),
                                        story.find("name")->text + ".json");
    } catch (const scenarios::BadInput& error) {
        if (error.place().pointer.empty() && scenarios::json::is_script_file(answer.file)) throw;
        // Drop the line number: it refers to the merged story, which the student never sees.
        throw scenarios::BadInput({.file = answer.file, .pointer = error.place().pointer},
                                  error.message());
    }
}

Failure failure_of(const explore::StoryResult& result) {
    for (const explore::PromiseResult& promise : result.promises) {
        if (promise.expected != explore::Expected::holds) continue;
        if (promise.violated > 0)
            return fmt::format("{} broke in {} of {} trials", promise.name, promise.violated,
                               result.seeds);
        if (promise.tested == 0) return fmt::format("{} was never tested", promise.name);
    }
    for (const explore::SurpriseReport& surprise : result.surprises) {
        // Seeds that behave too much alike are a weakness of the check, not of the answer.
        if (surprise.what == explore::Surprise::too_few_behaviours) continue;
        if (surprise.what == explore::Surprise::path_unreached)
            return fmt::format("no trial reached {}, so this part was not tested", surprise.name);
        return fmt::format("{}: {}", surprise.name, surprise.detail);
    }
    return {};
}

/// Fails if the answer has removed a required step. A student must not pass by deleting the step
/// during which a fault or a race can occur.
Failure missing_step(const scenarios::Scenario& scenario, const Value& needed) {
    const std::vector<scenarios::HandlerStep>& steps = outline_of(scenario).handler_steps;
    for (const Value& step : needed.children)
        if (std::ranges::count(steps, step.text, &scenarios::HandlerStep::step) == 0)
            return fmt::format("the step '{}' is gone", step.text);
    return {};
}

Failure failure_of_proof(const scenarios::Scenario& scenario, const explore::Exploration& result) {
    for (const explore::ExploredPromise& promise : result.promises)
        if (promise.expected == explore::Expected::holds && promise.violated > 0)
            return fmt::format("{} broke in {} of {} trials of the proof", promise.name,
                               promise.violated, result.tried);
    const explore::ExplorationJudgement judgement = judge(scenario, result, 0);
    if (judgement.outcome == explore::Conclusion::as_expected) return {};
    return judgement.sentences.front();
}

}  // namespace

std::vector<scenarios::FaultVariant> faults_to_prove(const Value& check) {
    std::vector<scenarios::FaultVariant> kinds;
    if (const Value* const names = check.find("prove"))
        for (const Value& name : names->children)
            kinds.push_back(scenarios::find_variant(name.text).value());
    std::ranges::sort(kinds);
    return kinds;
}

void AnswerCoverage::add(const scenarios::Scenario& story, const explore::Coverage& more) {
    if (sum.trials.size() != more.trials.size()) sum = explore::Coverage::of(story);
    sum.add(more);
    notes = design_notes(story, sum);
}

Failure check_story(const Exercise& exercise, const Value& check, const Answer& answer,
                    const Conditions& conditions, AnswerCoverage& coverage) {
    Value story = exercise.script ? script_with(exercise, answer) : system_with(exercise, answer);
    merge(story, exercise.grading);
    merge(story, check);
    sim::Duration longest_wait{0};
    scenarios::json::Reader(exercise.name, check).duration("longest_wait", longest_wait, {});
    const Value whole = story;
    std::erase_if(story.children, [](const Value& member) {
        return member.key == "longest_wait" || member.key == "prove" || member.key == "needs_steps";
    });
    const scenarios::Scenario scenario = scenario_of(story, answer);
    if (const Value* const needed = whole.find("needs_steps"))
        if (Failure failure = missing_step(scenario, *needed)) return failure;

    const auto deadline = std::chrono::steady_clock::now() + conditions.time_limit;
    const auto attend = [&](const explore::Whereabouts&) {
        conditions.attend();
        if (std::chrono::steady_clock::now() > deadline) throw explore::Interrupted();
    };
    std::string too_slow =
        fmt::format("the trials did not finish within {} s", conditions.time_limit.count());
    if (!faults_to_prove(whole).empty()) {
        const auto strategy = explore::enumerate(
            scenario, {.seed = conditions.seed, .variants = faults_to_prove(whole)});
        const explore::Exploration proof =
            explore::explore(scenario, *strategy, {.attend = attend});
        conditions.attend();
        if (proof.scope.end == explore::Scope::End::ahead) return too_slow;
        coverage.add(scenario, proof.coverage);
        return failure_of_proof(scenario, proof);
    }
    const explore::StoryResult result =
        explore::run_story(scenario, {.first_seed = conditions.seed * seeds_for_a_class,
                                      .seeds = scenario.seeds,
                                      .attend = attend});
    conditions.attend();  // Rethrow an interruption, which explore::run_story() swallows.

    if (result.seeds < scenario.seeds) return too_slow;
    coverage.add(scenario, result.coverage);
    if (Failure failure = failure_of(result)) return failure;
    const auto waited = result.outcomes.waits.percentile(100);
    if (longest_wait > sim::Duration{0} && (!waited || *waited > longest_wait))
        return fmt::format("a message waited for more than {}", reports::length(longest_wait));
    return {};
}

}  // namespace redeliver::exercises
