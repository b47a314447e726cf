#include "reports/trial/documents.h"

#include <gtest/gtest.h>

#include <memory>
#include <nlohmann/json.hpp>

#include "reports/campaign/suite.h"
#include "scenarios/build_info.h"
#include "tests/reports/crash_story.h"

namespace redeliver::reports {
namespace documents_test {

using Json = nlohmann::json;
using namespace std::chrono_literals;
using explore::Expected;

explore::StoryResult story_result() {
    explore::StoryResult result;
    result.name = "crash-before-xack";
    result.first_seed = 18446744073709551000u;
    result.seeds = 200;
    result.fingerprint = 0xabc;
    result.distinct_behaviours = 5;
    result.promises = {{.name = "no_run_lost",
                        .expected = Expected::holds,
                        .held = 190,
                        .violated = 10,
                        .excused = 3,
                        .first_violating_seed = 18446744073709551001u}};
    result.reached = {{"order_broken", 4}};
    result.surprises = {
        {explore::Surprise::promise_broken, "no_run_lost", "", 18446744073709551001u}};
    return result;
}

std::string document_of(const explore::StoryResult& result) {
    scenarios::Scenario story;
    story.name = result.name;
    const Finding finding{.seed = 3,
                          .objections = {{.expectation = "no_run_lost holds",
                                          .sentence = result.name + " lost run-2",
                                          .why = {{4, sim::at(2s), "It was acknowledged."}}}},
                          .commands = {{"same seed", "redeliver replay"}},
                          .page = "a/3/report.html#step=4",
                          .explanation = R"({"story": "a"})"};
    return run_document({{story, result, {finding}, ""}});
}

TEST(RunDocument, HoldsWhatTheStoriesCameTo) {
    const Json document = Json::parse(document_of(story_result()));
    EXPECT_EQ(document["as_expected"], false);
    const Json& story = document["stories"][0];
    EXPECT_EQ(story["name"], "crash-before-xack");
    EXPECT_EQ(story["seeds"], 200);
    EXPECT_EQ(story["fingerprint"], "0000000000000abc");
    const Json& promise = story["promises"][0];
    EXPECT_EQ(promise["expected"], "holds");
    EXPECT_EQ(promise["verdicts"]["held"], 190);
    EXPECT_EQ(promise["verdicts"]["violated"], 10);
    EXPECT_EQ(promise["excused"], 3);
    EXPECT_EQ(promise["first_violating_seed"].get<std::uint64_t>(), 18446744073709551001u);
    EXPECT_EQ(story["reached"][0]["count"], 4);
    EXPECT_EQ(story["surprises"][0]["what"], "promise_broken");
}

TEST(RunDocument, HoldsWhatWasFoundAndWhy) {
    const Json document = Json::parse(document_of(story_result()));
    const Json& finding = document["stories"][0]["findings"][0];
    EXPECT_EQ(finding["seed"], 3);
    EXPECT_EQ(finding["objections"][0]["sentence"], "crash-before-xack lost run-2");
    EXPECT_EQ(finding["objections"][0]["why"][0],
              (Json{{"step", 4}, {"at_us", 2'000'000}, {"text", "It was acknowledged."}}));
    EXPECT_EQ(finding["commands"][0]["line"], "redeliver replay");
    EXPECT_EQ(finding["page"], "a/3/report.html#step=4");
    EXPECT_EQ(finding["explanation"]["story"], "a");
}

TEST(RunDocument, OfNothingIsAsExpected) {
    EXPECT_EQ(Json::parse(run_document({})),
              (Json{{"as_expected", true}, {"stories", Json::array()}}));
}

TEST(RunDocument, IsAsciiWhateverANameHolds) {
    explore::StoryResult result = story_result();
    result.name = "\x1b[2J \xc2\x9b \x7f \xff";
    for (const char c : document_of(result))
        EXPECT_TRUE(c == '\n' || (c >= 0x20 && c < 0x7f)) << static_cast<int>(c);
}

TEST(ReplayDocument, HoldsEveryStepWithItsEdgesAndWords) {
    scenarios::Scenario scenario;
    scenario.name = "crash-before-xack";
    scenarios::Plan plan;
    plan.faults = {
        {.when = sim::AtStep{.operation = "XACK", .subject = "run-6"}, .what = sim::Crash{}}};
    explore::TrialResult result;
    result.verdicts = {broken_at_second_work()};
    result.totals = {{"executions", 2}};
    result.recording = std::make_unique<scenarios::Recording>(crash_story());
    const Json document = Json::parse(replay_document({scenario, plan, 7, result}, {}));

    EXPECT_EQ(document["seed"], 7);
    EXPECT_EQ(document["diverges"], nullptr);
    EXPECT_EQ(document["faults"][0]["fired"], true);
    EXPECT_EQ(document["totals"]["executions"], 2);
    EXPECT_EQ(document["verdicts"][0]["step"], 15);
    EXPECT_EQ(document["verdicts"][0]["why"], Json::array({2, 3, 5, 8, 10, 14, 15}));
    ASSERT_EQ(document["steps"].size(), 20u);
    const Json& claim = document["steps"][13];
    EXPECT_EQ(claim["kind"], "Claimed");
    EXPECT_EQ(claim["cause"], 13);
    EXPECT_EQ(claim["previous"], 11);
    EXPECT_EQ(claim["actor"], "worker-2");
    EXPECT_EQ(claim["what"], "XAUTOCLAIM");
    EXPECT_EQ(claim["at_us"], 31002000);
    EXPECT_EQ(document["steps"][0]["cause"], nullptr);
}

TEST(StateDocument, MarksChangesWithTheOldValue) {
    explore::StateChange change;
    change.texts = empty_recording();
    change.before.tables = {{"keys", {{"key"}, {"value"}}, {{"mark:run-6", "worker-1"}}}};
    change.after.tables = {{"keys", {{"key"}, {"value"}}, {{"mark:run-6", "worker-2"}}}};
    change.step.number = 3;
    change.step.kind = sim::Restarted::kind;
    const Json document = Json::parse(state_document(change));
    const Json& row = document["tables"][0]["rows"][0];
    EXPECT_EQ(row["change"], "changed");
    EXPECT_EQ(row["values"]["value"], "worker-2");
    EXPECT_EQ(row["was"]["value"], "worker-1");
}

TEST(VersionDocument, NamesTheBuild) {
    const Json document = Json::parse(version_document());
    EXPECT_EQ(document["version"], scenarios::build_info().version);
    EXPECT_EQ(document["commit"], scenarios::build_info().commit);
}

}  // namespace documents_test
}  // namespace redeliver::reports
