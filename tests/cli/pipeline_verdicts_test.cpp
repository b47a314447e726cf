// Designs in tests/cli/pipelines, whose results were worked out by hand.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace pipeline_verdicts_test {

using Json = nlohmann::json;
using Words = std::vector<std::string>;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Finished run_with(const std::string& design, const Words& settings, Words words = {}) {
    words.insert(words.begin(), {"run", design + ".json", "--explain-seconds", "0"});
    for (const std::string& setting : settings) words.insert(words.end(), {"--set", setting});
    return run_among_pipelines(std::move(words));
}

Json result_of(const std::string& design, const Words& settings = {}) {
    const Finished ran = run_with(design, settings, {"--json"});
    EXPECT_EQ(ran.err, "");
    return Json::parse(ran.out)["stories"][0];
}

Words broken(const Json& result) {
    Words names;
    for (const Json& promise : result["promises"])
        if (promise["verdicts"]["violated"] > 0) names.push_back(promise["name"]);
    return names;
}

TEST(PipelineVerdicts, AFaultLastsAsLongAsItSays) {
    const std::string late =
        R"(faults={"pinned": [{"before": "ack", "in": "w", "pause": {"lasts": "45s"}}]})";
    for (const Words& settings :
         {Words{}, Words{R"(faults={"random": {"pause_near": [2, 2]}})"},
          Words{R"(workload={"runs": 0, "messages": [{"number": 1, "at": "20s"}]})", late}}) {
        const Json result = result_of("long-pauses", settings);
        EXPECT_THAT(broken(result), ElementsAre("card_exactly_once"));
        EXPECT_EQ(result["faults"]["cut_short"], 0);
    }
    EXPECT_THAT(run_with("long-pauses", {late, "faults.until=10s"}).out,
                HasSubstr("faults.until cut 100 faults short"));
    EXPECT_THAT(run_with("long-pauses", {"faults={}"}).out, HasSubstr("no fault was tried"));
}

TEST(PipelineVerdicts, FaultsThatEndBeforeTheEffectProveNothing) {
    Words settings = {"queues.q.ordered=true", "promises.card=at_most_once", "workload.runs=2",
                      R"(faults={"random": {"crash_worker": [1, 2]}})",
                      R"(handlers.w.steps=["work 15s", "call card", "ack"])"};
    const Finished ran = run_with("long-pauses", settings);
    EXPECT_EQ(ran.exit_code, 2);
    EXPECT_THAT(ran.out, HasSubstr("before the first 'call card'"));
    settings.emplace_back("faults.start_until=1m");
    EXPECT_THAT(broken(result_of("long-pauses", settings)), ElementsAre("card_at_most_once"));
}

TEST(PipelineVerdicts, ACaseReplaysALongFaultAtAHandlersStep) {
    const TemporaryFolder folder;
    const std::string file = folder.path() / "small.json";
    run_program(
        {.arguments = {
             "explain", house::source_root() / "tests/cli/pipelines/long-pauses.json", "--no-hints",
             "--out", file, "--set",
             R"(faults={"pinned": [{"after": "call card", "in": "w", "pause": {"lasts": "5m"}}]})"}});
    const Finished replayed = run_program({.arguments = {"replay", file}});
    EXPECT_THAT(replayed.out, HasSubstr("after 'call card' in w for message-1"));
    EXPECT_THAT(replayed.out, HasSubstr("has a second call to card"));
}

TEST(PipelineVerdicts, ATimedOutInsertLandsUnlessItIsInATransaction) {
    EXPECT_THAT(broken(result_of("slow-insert")), ElementsAre("ledger_exactly_once"));
    EXPECT_THAT(
        broken(result_of("slow-insert",
                         {R"(handlers.w.steps=["begin", "insert ledger", "commit", "ack"])"})),
        IsEmpty());
}

TEST(PipelineVerdicts, ARepeatedEffectMustKeepTheOrder) {
    EXPECT_THAT(broken(result_of("old-update")), ElementsAre("crm_in_order"));
    EXPECT_THAT(broken(result_of("old-update", {"workload.messages.1.at=1m"})), IsEmpty());
}

TEST(PipelineVerdicts, APollerDeletesOnlyItsRow) {
    EXPECT_THAT(broken(result_of("retry-table")), IsEmpty());
}

TEST(PipelineVerdicts, GroupsHaveTheirOwnDeadLettersAndWork) {
    for (const std::string broker : {"redis", "kafka", "rocketmq", "pulsar", "rabbitmq", "sqs"}) {
        Words settings = {"broker=" + broker};
        if (broker == "rabbitmq" || broker == "sqs")
            settings.insert(
                settings.begin(),
                {R"(handlers.api={"on": "request", "steps": ["publish orders", "publish billed", "reply"]})",
                 R"(handlers.mailer.count=0)",
                 R"(handlers.shipping={"on": "billed", "steps": ["work 1ms", "insert parcels", "insert mails", "ack"], "on_error": ["ack"]})",
                 R"(handlers.billing.steps=["work 1ms", "insert invoices", "insert mails", "ack"])"});
        const Json result = result_of("two-groups", settings);
        EXPECT_THAT(broken(result), ElementsAre("parcels_at_least_once")) << broker;
        EXPECT_EQ(result["outcomes"]["worked_twice"], 0) << broker;
    }
}

TEST(PipelineVerdicts, FaultsArePinnedToStepsOnEveryBroker) {
    for (const std::string broker : {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"}) {
        const auto twice = [&](const std::string& fault) {
            const Json result =
                result_of("long-pauses", {"seeds=1", "workload.runs=1", "broker=" + broker,
                                          R"(faults={"pinned": [{)" + fault + "}]}"});
            EXPECT_EQ(result["faults"]["struck"], 1) << broker << fault;
            return result["outcomes"]["answered_twice"];
        };
        EXPECT_EQ(twice(R"("before": "ack", "in": "w", "crash": {})"), 1) << broker;
        EXPECT_EQ(twice(R"("before": "call card", "in": "w", "crash": {})"), 0) << broker;
        EXPECT_EQ(twice(R"("after": "call card", "in": "w", "drop": {})"), 1) << broker;
        twice(R"("before": "ack", "in": "w", "drop": {})");
        twice(R"("after": "publish q", "in": "api", "drop": {})");
    }
    for (const auto& [fault, says] :
         {std::pair{R"("operation": "ack")", R"("before": "ack", "in": "w")"},
          {R"("before": "akc", "in": "w")", "'ack'"},
          {R"("before": "ack")", "'in' is missing"}})
        EXPECT_THAT(run_with("long-pauses",
                             {std::string(R"(faults.pinned=[{"crash": {}, )") + fault + "}]"})
                        .err,
                    HasSubstr(says));
}

TEST(PipelineVerdicts, RandomFaultsReachAService) {
    const std::string steps = R"(handlers.w.steps=[{"call": "card", "timeout": "100ms"}, "ack"])";
    EXPECT_THAT(broken(result_of("long-pauses", {steps, "faults={}"})), IsEmpty());
    for (const std::string kind : {"crash_service", "slow_service"})
        EXPECT_THAT(broken(result_of("long-pauses",
                                     {steps, "faults={}", "faults.random." + kind + "=[1,1]"})),
                    ElementsAre("card_exactly_once"))
            << kind;
}

}  // namespace pipeline_verdicts_test
}  // namespace redeliver::cli
