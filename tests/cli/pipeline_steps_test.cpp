// Locks for a key, whole batches and joins by status, and how a trial names the steps of a story.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace pipeline_steps_test {

using Json = nlohmann::json;
using testing::HasSubstr;
using testing::Not;
using Words = std::vector<std::string>;

Finished command(Words words, const Words& settings = {}) {
    for (const std::string& setting : settings) words.insert(words.end(), {"--set", setting});
    return run_among_pipelines(std::move(words));
}

Json explored(const std::string& design, const std::string& kind, const Words& settings = {}) {
    return Json::parse(
        command({"explore", design + ".json", "--json", "--no-hints", "--only", kind}, settings)
            .out);
}

TEST(PipelineSteps, AJoinOfTheRowsSoFarGoesOnTooEarly) {
    EXPECT_EQ(explored("join-of-rows", "crash")["outcome"], "wrong");
    EXPECT_EQ(explored("join-of-rows", "crash", {"handlers.worker.steps.2.of=children"})["outcome"],
              "as_expected");
    // Without the status, a child that is only registered counts as done.
    EXPECT_EQ(
        explored(
            "join-of-rows", "crash",
            {R"(handlers.worker.steps=["work 100ms",{"update":"children","to":"done"},{"join":"children","else":["ack"]},{"update":"batches","to":"complete"},"ack"])"})
            ["outcome"],
        "wrong");
}

TEST(PipelineSteps, OneFailureBringsTheWholeBatchBack) {
    for (const std::string broker : {"broker.kind=sqs", "broker.kind=redis", "broker.kind=kafka"}) {
        EXPECT_EQ(explored("whole-batch", "failed_work", {broker})["outcome"], "wrong") << broker;
        for (const char* const change :
             {"handlers.lambda.rest_of_batch=give_back", R"(promises={"mail":"at_least_once"})"})
            EXPECT_EQ(explored("whole-batch", "failed_work", {broker, change})["outcome"],
                      "as_expected")
                << broker << change;
    }
    EXPECT_THAT(explored("whole-batch", "failed_work", {"workload.runs=1"}).dump(),
                HasSubstr("no batch of lambda failed after its first message"));
}

TEST(PipelineSteps, ASessionsMarkDropsTheNewerJob) {
    // This kind of fault does no harm here, so only the overlaps can find it.
    EXPECT_EQ(explored("singleton-job", "failed_work")["outcome"], "wrong");
    EXPECT_EQ(
        explored("singleton-job", "failed_work", {"handlers.api.steps.0.key=message"})["outcome"],
        "as_expected");
}

TEST(PipelineSteps, ALockSurvivesACrashButNotAPausePastItsExpiry) {
    EXPECT_EQ(explored("session-lock", "crash")["outcome"], "as_expected");
    const auto paused_for = [](const std::string& time) {
        return command(
            {"replay", "session-lock.json", "--json"},
            {R"(workload={"runs":0,"messages":[{"number":1,"at":"1s","session":1},{"number":2,"at":"2s","session":1}]})",
             R"(faults={"pinned":[{"before":"work","in":"teller","pause":{"lasts":")" + time +
                 R"("}}]})"});
    };
    EXPECT_EQ(paused_for("110s").exit_code, 0);
    const Finished expired = paused_for("130s");
    EXPECT_EQ(expired.exit_code, 1);
    EXPECT_THAT(expired.out, HasSubstr("finds no mark of its own"));
}

TEST(PipelineSteps, AnExpiredLockIsFoundEvenIfTheWaitingMessageComesBackLate) {
    const Words settings = {"handlers.teller.steps.0.expires=5s", "queues.deposits.retry_delay=1m"};
    EXPECT_EQ(explored("session-lock", "pause_past_timer", settings)["outcome"], "wrong");
    EXPECT_EQ(explored("session-lock", "error_each_attempt")["outcome"], "as_expected");
}

TEST(PipelineSteps, OptionsThatCannotWorkAreRefused) {
    for (const auto& [steps, error] :
         {std::pair{R"([{"mark":"m","key":"session"},"ack"])", "without an expiry"},
          {R"([{"mark":"m","key":"session","expires":"1s"},"mark m","ack"])", "use a second name"},
          {R"(["mark m",{"unmark":"m","if":"mine"},"ack"])", "which needs a mark with"},
          {R"([{"join":"children","of":"rows","else":["ack"]},"ack"])", "would always go on"}})
        EXPECT_THAT(
            command({"run", "join-of-rows.json"}, {std::string("handlers.worker.steps=") + steps})
                .err,
            HasSubstr(error));
}

TEST(PipelineSteps, WhyHasTheStepThatFoundNothingInTheStorysWords) {
    const Finished why = command({"explain", "cancel-overtakes-booking", "--json", "--no-hints"});
    EXPECT_THAT(why.out, HasSubstr("undo-1 runs 'delete rooms' for message-"));
    EXPECT_THAT(why.out, HasSubstr("and finds no row to delete"));
    EXPECT_THAT(why.out, Not(HasSubstr("its DELETE")));
}

}  // namespace pipeline_steps_test
}  // namespace redeliver::cli
