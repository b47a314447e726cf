#include "cli/exercises/story_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "explore/search/campaign.h"
#include "reports/text/words.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/reader.h"
#include "scenarios/json/parse.h"
#include "sim/ensure.h"

namespace redeliver::cli::exercises {

using scenarios::json::Value;

namespace {

/// The seeds of a class begin at a multiple of this, far from those that `run` tries by default.
constexpr std::uint64_t seeds_for_a_class = 1'000'000;

/// The starter's system with the student's settings, and nothing else of either story.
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

scenarios::Scenario scenario_of(const Value& story, const Answer& answer) {
    try {
        return scenarios::read_scenario(scenarios::json::print(story), answer.file);
    } catch (const scenarios::BadInput& error) {
        // Its line is one of our story, which the student does not have.
        throw scenarios::BadInput({.file = answer.file, .pointer = error.place().pointer},
                                  error.message());
    }
}

Failure failure_of(const scenarios::StoryResult& result) {
    for (const scenarios::PromiseResult& promise : result.promises) {
        if (promise.expected != scenarios::Expected::holds) continue;
        if (promise.violated > 0)
            return fmt::format("{} broke in {} of {} trials", promise.name, promise.violated,
                               result.seeds);
        if (promise.held == 0) return fmt::format("{} was never tested", promise.name);
    }
    for (const scenarios::SurpriseReport& surprise : result.surprises) {
        // That is a remark about the check, and no mistake in the answer.
        if (surprise.what == scenarios::Surprise::too_few_behaviours) continue;
        if (surprise.what == scenarios::Surprise::path_unreached)
            return fmt::format("no trial reached {}, so this part was not tested", surprise.name);
        return fmt::format("{}: {}", surprise.name, surprise.detail);
    }
    return {};
}

}  // namespace

Failure check_story(const Exercise& exercise, const Value& check, const Answer& answer,
                    const Conditions& conditions) {
    Value story = system_with(exercise, answer);
    merge(story, exercise.grading);
    merge(story, check);
    sim::Duration longest_wait{0};
    scenarios::json::Reader(exercise.name, check).duration("longest_wait", longest_wait, {});
    std::erase_if(story.children, [](const Value& member) { return member.key == "longest_wait"; });
    const scenarios::Scenario scenario = scenario_of(story, answer);

    const auto deadline = std::chrono::steady_clock::now() + conditions.time_limit;
    const auto attend = [&](const scenarios::Whereabouts&) {
        conditions.attend();
        if (std::chrono::steady_clock::now() > deadline) throw scenarios::Interrupted();
    };
    const scenarios::StoryResult result =
        run_story(scenario, {.first_seed = conditions.seed * seeds_for_a_class,
                             .seeds = scenario.seeds,
                             .attend = attend});
    conditions.attend();  // run_story does not pass on what it throws.

    if (result.seeds < scenario.seeds)
        return fmt::format("the trials did not finish within {} s", conditions.time_limit.count());
    if (Failure failure = failure_of(result)) return failure;
    const auto waited = result.outcomes.waits.percentile(100);
    if (longest_wait > sim::Duration{0} && (!waited || *waited > longest_wait))
        return fmt::format("a message waited for more than {}", reports::length(longest_wait));
    return {};
}

}  // namespace redeliver::cli::exercises
