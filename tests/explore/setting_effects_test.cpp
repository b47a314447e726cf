// A setting that changes nothing would let a story pass that was never tested as it is written.

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <regex>
#include <string>
#include <vector>

#include "explore/search/campaign.h"
#include "explore/trial/knobs.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "sim/fault_table.h"

namespace redeliver::explore {
namespace setting_effects_test {

std::vector<std::string> other_values(const Knob& knob) {
    std::vector<std::string> values;
    for (const std::string_view word : knob.words)
        if (word != knob.value) values.emplace_back(word);
    if (knob.kind == Knob::Kind::duration) values = {"1s", "7s", "100ms", "1h"};
    if (knob.kind == Knob::Kind::number) values = {"1", "2", "4"};
    return values;
}

/// All that a user sees of a trial. Nothing if the story does not take the setting.
std::optional<std::string> trial_with(TrialRunner& runner, Scenario story,
                                      const std::string& setting) {
    try {
        if (!setting.empty()) apply_setting(story, setting);
        const TrialResult result = runner.run(story, plan_of(runner, story, 1), 1, Level::ledger);
        std::string seen = std::to_string(result.fingerprint);
        for (const PromiseVerdict& each : result.verdicts) seen += text(each.verdict.holds);
        return seen;
    } catch (const BadInput&) {
        return {};
    } catch (const sim::PlanError&) {
        return {};
    }
}

/// In a pipeline, `queues.orders.timeout` stands for the timeout of any queue, and
/// `handlers.mail.on_error.0.key` for the key of a step in any list.
std::string kind_of_setting(const Scenario& story, const std::string& path) {
    static const std::regex names(R"(^(queues|tables|services|handlers|operations)\.[^.]+|\.\d+)");
    static const std::regex lists(R"(^handlers\.[^.]+\..*\.\d+\.)");
    const std::string system(system_of(story).name());
    if (system != "pipeline") return system + ' ' + path;
    return system + ' ' +
           std::regex_replace(std::regex_replace(path, lists, "steps."), names, "$1");
}

TEST(Settings, EachOfEachSystemChangesSomeTrial) {
    // The settings that matter only together with others, and a story in which they do.
    const std::map<std::string, std::vector<std::string>> contexts = {
        {"slow-database", {"worker.count=1", "worker.concurrency=6", "worker.pool=1"}},
        {"failed-send-is-delivered", {"request.timeout.ms=500ms", "retries=1000"}},
        {"signups", {"faults.random.fail_over_database=[3,3]"}},
        {"database-is-overloaded",
         {R"(handlers.worker.steps=[{"insert": "payments", "tries": 2}, "ack"])"}},
        {"fan-in-never-fires",
         {R"(tables.results={"kind": "unique"})",
          R"(handlers.worker.steps=["insert results", {"join": "results", "where": "new", "else": ["ack"]}, "publish callbacks", "ack"])"}}};
    std::map<std::string, bool> has_effect;
    TrialRunner runner;
    runner.cap(200'000);
    const auto try_all = [&](const Scenario& story) {
        std::optional<std::string> before;
        for (const Knob& knob : knobs_of(story)) {
            bool& is_seen = has_effect[kind_of_setting(story, knob.path)];
            for (const std::string& value : other_values(knob)) {
                if (is_seen) break;
                if (!before) before = trial_with(runner, story, "");
                const auto after = trial_with(runner, story, knob.set_to(value));
                is_seen = after && after != before;
            }
        }
    };
    for (const auto& [name, context] : contexts) {
        Scenario story = find_story(name).value();
        for (const std::string& setting : context) apply_setting(story, setting);
        try_all(story);
    }
    for (const Scenario& story : all_stories())
        if (message_count(story.workload) <= 200) try_all(story);
    for (const auto& [setting, is_seen] : has_effect) EXPECT_TRUE(is_seen) << setting;
}

}  // namespace setting_effects_test
}  // namespace redeliver::explore
