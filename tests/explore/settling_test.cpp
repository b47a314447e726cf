// A trial that has settled must have nothing left to do: running on changes no promise's result.

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/trial/knobs.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"

namespace redeliver::explore {
namespace settling_test {

using Json = nlohmann::ordered_json;

/// Lets the referee find its end, and then runs on for `longer`.
class RunsOn final : public sim::Supervisor {
public:
    RunsOn(const Referee& referee, Duration longer) : referee_(referee), longer_(longer) {}

    std::optional<sim::Ending> ending(sim::Instant now) const override {
        if (!ending_) {
            ending_ = referee_.ending(now);
            end_ = now;
        }
        return now >= end_ + longer_ ? ending_ : std::nullopt;
    }

private:
    const Referee& referee_;
    Duration longer_;
    mutable std::optional<sim::Ending> ending_;
    mutable sim::Instant end_{};
};

/// How the trial ends, and the promises that it breaks.
std::pair<sim::Ending, std::vector<std::string>> outcome_of(const Case& trial, Duration longer) {
    sim::StackPool stacks;
    const SystemKind& system = system_of(trial.scenario);
    const auto deployment = system.deploy(trial.scenario, trial.plan, trial.seed, stacks, {});
    const auto referee = system.make_referee();
    referee->watch(*deployment, trial.scenario, trial.plan, Referee::Judges::yes);
    const sim::Ending ending = deployment->world().loop().run(RunsOn(*referee, longer));
    std::vector<std::string> broken;
    for (const auto& [name, verdict] : referee->judge(trial.scenario, ending).verdicts)
        if (verdict.holds == properties::Holds::violated) broken.emplace_back(name);
    return {ending, broken};
}

/// A trial of the story with its random faults, or with one fault of any kind at any step.
Case any_trial_of(const Scenario& story) {
    Case trial{.scenario = story,
               .plan = {},
               .seed = *rc::gen::inRange(1U, 100'000U),
               .build = {},
               .step_hashes = {},
               .checkpoints = {}};
    if (*rc::gen::resize(100, rc::gen::inRange(0, 4)) == 0) {
        TrialRunner runner;
        trial.plan = plan_of(runner, story, trial.seed);
        return trial;
    }
    const BaseTrial base(story, trial.seed);
    const std::vector<Site> sites = sites_of(base.recording());
    const std::vector<Single> singles =
        all_singles_at(sites, variants_of(story), base.scenario(), base.recording());
    const Single single =
        singles[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, singles.size()))];
    trial.scenario = base.scenario();
    trial.plan = {base.messages(),
                  faults_of(single, sites[single.site], base.scenario(), base.recording())};
    return trial;
}

/// No timer of the designs below is above half an hour, so an hour is at least twice the longest.
void require_nothing_left(const Case& trial) {
    const auto [ending, broken] = outcome_of(trial, 0s);
    RC_PRE(ending == sim::Ending::settled);
    RC_LOG() << write_case(trial);
    RC_ASSERT(outcome_of(trial, 1h).second == broken);
}

template <class... Choices>
Json one_of(const Choices&... choices) {
    const std::vector<Json> all = {Json(choices)...};
    return all[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, all.size()))];
}

/// Steps in any order, so that some come after the acknowledgement. Most such designs are wrong.
Json any_steps(const Json& answer) {
    Json steps = Json::array({answer, "call mail", one_of("insert log", "work 1ms")});
    steps.push_back(one_of("work 10ms", "work 900ms", "work 2s", "work 40s", "work 7m"));
    steps.push_back(one_of("work 1ms", "pause 800ms", "pause 20s", "pause 6m",
                           Json{{"mark", "seen"}, {"expires", "10s"}},
                           Json{{"insert", "later"}, {"after", one_of("1s", "4m")}},
                           Json{{"publish", "second"}, {"after", one_of("1s", "3m")}}));
    for (std::size_t at = 1; at < steps.size(); ++at)
        std::swap(steps[at],
                  steps[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, at + 1))]);
    return steps;
}

Scenario any_pipeline() {
    Json system = {{"kind", "pipeline"},
                   {"broker", one_of("redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar")},
                   {"queues", {{"first", Json::object()}, {"second", Json::object()}}},
                   {"tables", {{"log", "plain"}, {"later", "plain"}}},
                   {"services",
                    {{"mail", {{"time", one_of("10ms", "700ms", "50s")}, {"capacity", 1}}},
                     {"audit", Json::object()}}},
                   {"promises",
                    {{"mail", {"at_most_once", "at_least_once", "in_order"}},
                     {"audit", {"at_most_once", "at_least_once"}},
                     {"log", {"at_most_once", "at_least_once"}}}}};
    Json& handlers = system["handlers"];
    handlers["api"] = {{"on", "request"}, {"steps", {"publish first", "reply"}}};
    handlers["worker"] = {{"on", "first"},
                          {"count", one_of(1, 2)},
                          {"batch", one_of(1, 3)},
                          {"steps", any_steps(one_of("ack", "ack batch"))}};
    handlers["auditor"] = {{"on", one_of("second", "first")},
                           {"group", "audit"},
                           {"steps", {"work 1500ms", "call audit", "ack"}}};
    if (one_of(true, false))
        handlers["poller"] = {{"on",
                               {{"rows", "later"},
                                {"every", one_of("1s", "45s")},
                                {"older_than", one_of("1s", "5m")}}},
                              {"steps", {"call audit", "delete later"}}};
    if (one_of(true, false, false))
        system["operations"] = Json::array(
            {one_of(Json{{"at", "10m"}, {"scale", "worker"}, {"to", 3}},
                    Json{{"at", "2s"}, {"deploy", "worker"}, {"every", "3m"}, {"down", "15s"}})});
    const Json story = {{"name", "random"},
                        {"story", "A generated pipeline."},
                        {"system", system},
                        {"workload", {{"runs", one_of(1, 3)}, {"sessions", 1}}},
                        {"faults",
                         {{"longest", one_of("5s", "70s")},
                          {"random",
                           {{"crash_worker", {0, 2}},
                            {"pause_worker", {0, 2}},
                            {"lose_reply", {0, 1}},
                            {"cut_off", {0, 1}}}}}}};
    try {
        return read_scenario(story.dump(), "random.json");
    } catch (const BadInput& error) {
        RC_DISCARD(error.what());  // Not every broker has every option.
    }
}

/// The chat back end with any value for a few of its policies, mistakes included.
Scenario any_chat() {
    Scenario story;
    story.name = story.story = "random";
    story.workload = {.runs = 3, .poison = *rc::gen::inRange(0U, 2U)};
    story.faults.random = {{FaultKind::crash_worker, {0, 2}},
                           {FaultKind::pause_worker, {0, 1}},
                           {FaultKind::crash_gateway, {0, 1}},
                           {FaultKind::lose_reply, {0, 2}}};
    std::vector<Knob> knobs = knobs_of(story);
    std::erase_if(knobs, [](const Knob& each) { return each.words.empty(); });
    for (int changes = 0; changes < 3; ++changes) {
        const Knob& knob =
            knobs[*rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, knobs.size()))];
        try {
            apply_setting(story, knob.set_to(*rc::gen::elementOf(knob.words)));
        } catch (const BadInput& error) {
            RC_DISCARD(error.what());
        }
    }
    return story;
}

RC_GTEST_PROP(Settling, ASettledPipelineHasNothingLeftToDo, ()) {
    require_nothing_left(any_trial_of(any_pipeline()));
}

RC_GTEST_PROP(Settling, ASettledChatHasNothingLeftToDo, ()) {
    require_nothing_left(any_trial_of(any_chat()));
}

}  // namespace settling_test
}  // namespace redeliver::explore
