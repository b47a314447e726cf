// What never ran has not passed: the coverage of a pipeline, and the faults that reach its
// branches.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace pipeline_coverage_test {

using Json = nlohmann::json;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;
using Words = std::vector<std::string>;

Finished command(Words words, const Words& settings = {}) {
    for (const std::string& setting : settings) words.insert(words.end(), {"--set", setting});
    return run_among_pipelines(std::move(words));
}

Json explored(const std::string& design, const Words& settings = {}, Words options = {}) {
    options.insert(options.begin(), {"explore", design + ".json", "--json", "--no-hints"});
    return Json::parse(command(options, settings).out);
}

/// A right design, `pay` on `jobs` with the service `card`, after these changes.
Json explored_payment(Words settings, const Words& options = {}) {
    settings.insert(
        settings.begin(),
        {R"(handlers.pay.steps=[{"call":"card","key":"message"},"ack"])", "workload.runs=1"});
    return explored("error-answer-never-tried", settings, options);
}

int failed_steps(const std::string& repeat, Words settings) {
    settings.push_back(R"(faults={"pinned":[{"before":"work","in":"w","fail":{"repeat":")" +
                       repeat + "\"}}]}");
    settings.emplace_back("workload.poison=0");
    const Finished replay =
        command({"replay", "first-fix-stalls-the-queue.json", "--json"}, settings);
    EXPECT_EQ(replay.exit_code, 0) << "the message succeeds, or deserves its dead letter";
    return Json::parse(replay.out)["totals"]["failed_steps"];
}

TEST(PipelineCoverage, EachNewFaultAloneFindsItsBranch) {
    for (const auto& [design, kind] : {std::pair{"branch-never-run", "failed_work"},
                                       {"branch-never-run", "error_each_attempt"},
                                       {"branch-never-run", "no_answer_each_attempt"},
                                       {"error-answer-never-tried", "error_answer"},
                                       // A refused connection runs on_error.
                                       {"error-answer-never-tried", "cut_requests"}})
        EXPECT_EQ(explored(design, {}, {"--only", kind})["outcome"], "wrong") << kind;
    for (const auto& [branch, kind] :
         {std::pair{"on_error", "error_each_try"}, {"on_no_answer", "no_answer_each_try"}}) {
        const Words drop = {R"(handlers.pay.steps=[{"call":"card","key":"message","tries":9,")" +
                            std::string(branch) + R"(":["ack"]},"ack"])"};
        EXPECT_EQ(explored_payment(drop, {"--only", kind})["outcome"], "wrong") << kind;
        EXPECT_EQ(explored_payment(drop, {"--only", "error_answer"})["outcome"], "as_expected");
    }
}

TEST(PipelineCoverage, ARefusedPublishRunsOnError) {
    for (const std::string broker : {"redis", "rabbitmq", "sqs", "rocketmq", "pulsar"}) {
        const Finished replay = command(
            {"replay", "error-answer-never-tried.json"},
            {"broker.kind=" + broker,
             R"(handlers.api={"on":"request","steps":[{"publish":"jobs","on_error":["reply"],"on_no_answer":[]},"reply"]})",
             R"(faults={"pinned":[{"at":"1ms","target":")" + broker +
                 R"(","crash":{"restart_after":"1m"}}]})"});
        EXPECT_EQ(replay.exit_code, 1) << broker << replay.err;
    }
}

TEST(PipelineCoverage, AFailureRepeatsUpToTheLimitOrThreeTimes) {
    EXPECT_EQ(failed_steps("never", {}), 1);
    EXPECT_EQ(failed_steps("each_attempt", {}), 21);
    EXPECT_EQ(failed_steps("each_attempt", {"queues.jobs.attempts=5"}), 5);
    EXPECT_EQ(failed_steps("each_attempt", {"broker.kind=sqs"}), 3);
    const Words tries = {R"(handlers.w.steps=[{"work":"1ms","tries":4},"insert done","ack"])"};
    EXPECT_EQ(failed_steps("never", tries), 0);
    EXPECT_EQ(failed_steps("each_try", tries), 1);
}

TEST(PipelineCoverage, AFailureThatCannotHappenIsRefused) {
    for (const auto& [fault, text] :
         {std::pair{R"("before":"ack","in":"pay","fail":{})", "found a failure of 'ack'"},
          {R"("before":"work","in":"pay","fail":{"with":"no_answer"})", "work sends no request"},
          {R"("before":"work","in":"pay","target":"card","fail":{})", "found a target"},
          {R"("at":"1s","target":"card","fail":{})", "found no step"}}) {
        const Finished run = command({"run", "branch-never-run.json"},
                                     {R"(faults={"pinned":[{)" + std::string(fault) + "}]}"});
        EXPECT_EQ(run.exit_code, 64);
        EXPECT_THAT(run.err, HasSubstr(text));
    }
}

TEST(PipelineCoverage, AMisspeltNameIsUnprovenWithTheNearestWord) {
    const Finished status = command({"explore", "misspelt-status.json"});
    EXPECT_EQ(status.exit_code, 2);
    EXPECT_THAT(status.out, StartsWith("UNPROVEN:\n  the handler reaper never ran"));
    EXPECT_THAT(status.out, HasSubstr("'pending'"));
    for (
        const auto& [settings, nearest] : std::vector<std::pair<Words, std::string>>{
            {{R"(handlers.pay.steps=["mark lock",{"call":"card","key":"message"},"unmark lokc","ack"])"},
             "lock"},
            {{"tables.t=unique",
              R"(handlers.pay.steps=["insert t",{"update":"t","from":"nwe","to":"done"},{"call":"card","key":"message"},"ack"])"},
             "new"},
            {{R"(queues={"jobs":{"attempts":5,"dead":"parkd"},"parked":{"dead_letters":true}})",
              R"(handlers.sweep={"on":"parked","steps":["ack"]})"},
             "parkd"}}) {
        const Json document = explored_payment(settings);
        EXPECT_EQ(document["outcome"], "inconclusive");
        EXPECT_THAT(document["sentences"].dump(), HasSubstr("nearest is '" + nearest + "'"));
    }
}

TEST(PipelineCoverage, ABranchBehindTwoFailuresIsUnprovenUntilItRunsOrIsListed) {
    const std::string nested =
        R"(handlers.pay.steps=[{"work":"1ms","on_error":[{"call":"card","key":"message","on_error":["ack"]},"nack"]},{"call":"card","key":"message"},"ack"])";
    const std::string path = "handlers.pay.steps.0.on_error.0.on_error";
    const Json single = explored_payment({nested});
    EXPECT_EQ(single["outcome"], "inconclusive");
    EXPECT_EQ(single["unreached"], Json::array({path}));
    EXPECT_EQ(explored_payment({nested}, {"--faults", "2"})["outcome"], "wrong");
    EXPECT_EQ(explored_payment({nested, "expect.unreached=[\"" + path + "\"]"})["outcome"],
              "as_expected");

    const Json misspelt = explored_payment({nested, "expect.unreached=[\"" + path + "s\"]"});
    EXPECT_EQ(misspelt["outcome"], "inconclusive");
    EXPECT_THAT(misspelt["notes"].dump(), HasSubstr("nearest is '" + path + "'"));
}

TEST(PipelineCoverage, APauseOutlastsAnExpiry) {
    for (const char* const kind : {"pause_past_timer", "pause_broker_past_timer"})
        EXPECT_EQ(explored("late-payment", {"handlers.payer.count=2"}, {"--only", kind})["outcome"],
                  "wrong")
            << kind;
    EXPECT_EQ(explored("late-payment", {}, {"--only", "long_pause"})["outcome"], "as_expected");
}

TEST(PipelineCoverage, APausePastATimerIsRefusedWithoutOne) {
    const Finished finished =
        command({"explore", "branch-never-run.json", "--only", "pause_past_timer"});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("does not apply"));
}

TEST(PipelineCoverage, ASecondFaultFiresInAHandlerOfDeadLetters) {
    const Words refunds = {R"(queues.jobs={"attempts":5,"dead":"failed"})", "services.refund={}",
                           R"(handlers.undo={"on":"failed","steps":["call refund","ack"]})",
                           "promises.refund=at_most_once"};
    EXPECT_EQ(explored_payment(refunds)["outcome"], "as_expected");
    EXPECT_THAT(explored_payment(refunds, {"--faults", "2", "--only", "error_each_attempt",
                                           "--only", "lose_reply"})["sentences"]
                    .dump(),
                HasSubstr("refund_at_most_once was expected to hold"));
}

TEST(PipelineCoverage, AnUnreachedBranchIsANoteInRunAndWithFewerFaults) {
    for (const Words& words : {Words{"run", "branch-never-run.json"},
                               {"explore", "branch-never-run.json", "--only", "crash"}}) {
        const Finished finished = command(words);
        EXPECT_EQ(finished.exit_code, 0);
        EXPECT_THAT(finished.out, HasSubstr("on_error of 'work' in pay never ran"));
        EXPECT_THAT(finished.out, HasSubstr("on_give_up of pay never ran"));
    }
}

TEST(PipelineCoverage, ShardsAddUpWhatEachHasReached) {
    for (const auto& [design, code] : {std::pair{"misspelt-status.json", 2},
                                       {"refund-only-if-charged.json", 0},
                                       {"charge-then-stock.json", 1}}) {
        const TemporaryFolder folder;
        for (const char* const shard : {"1/2", "2/2"})
            command({"explore", design, "--shard", shard, "--out", folder.path().string()});
        EXPECT_EQ(command({"merge", folder.path().string()}).exit_code, code) << design;
    }
}

TEST(PipelineCoverage, SlipsGetAWarning) {
    const auto notes = [](const Words& settings) {
        return explored_payment(settings, {"--only", "error_answer"})["notes"];
    };
    EXPECT_THAT(notes({"handlers.pay.on_error=[]"}).dump(),
                HasSubstr("on_error of pay ends without 'ack' or 'nack'"));
    EXPECT_THAT(notes({R"(queues.jobs={"dead":"parked"})"}).dump(),
                HasSubstr("no message ever moves to parked"));
    EXPECT_THAT(notes({R"(queues.jobs={"dead":"parked"})", "broker.kind=rabbitmq"}), IsEmpty());

    EXPECT_THAT(command({"run", "counter-resets-the-version.json"}, {"broker.kind=rocketmq"}).out,
                HasSubstr("races between the threads of save were not tested"));

    const Words run = {"run", "poison-for-ever-is-silent.json", "--seeds", "2"};
    EXPECT_THAT(command(run).out, HasSubstr("still being retried at the end of 2 trials"));
    EXPECT_THAT(command(run, {"queues.jobs.attempts=3"}).out,
                Not(HasSubstr("still being retried")));
}

TEST(PipelineCoverage, APollerMustNotParkAHealthyMessage) {
    const Finished finished =
        command({"explore", "poller-parks-healthy-message.json", "--no-hints"});
    EXPECT_THAT(finished.out, StartsWith("FAIL:\n  your own promises held (mail_exactly_once)"));
    EXPECT_THAT(finished.out, HasSubstr("dead_letters_are_deserved was expected to hold"));
    EXPECT_EQ(command({"run", "poller-parks-healthy-message.json"}).exit_code, 0);
}

TEST(PipelineCoverage, WorkWithItsOwnErrorBranchMayParkItsMessageAtOnce) {
    const auto outcome = [](const std::string& handler) {
        return explored_payment(
            {R"(queues.dead={"dead_letters":true})", R"(handlers.pay={"on":"jobs",)" + handler},
            {"--only", "failed_work"})["outcome"];
    };
    EXPECT_EQ(
        outcome(R"("steps":[{"work":"1ms","on_error":["publish dead","ack"]},"call card","ack"]})"),
        "as_expected");
    EXPECT_EQ(
        outcome(R"("steps":["work 1ms","call card","ack"],"on_error":["publish dead","ack"]})"),
        "wrong");
}

TEST(PipelineCoverage, ARefundAndACounterRaiseNoFalseAlarm) {
    EXPECT_EQ(explored("counter-resets-the-version", {}, {"--only", "crash"})["outcome"],
              "as_expected");
    const Words run = {"run", "refund-only-if-charged.json", "--seeds", "2"};
    EXPECT_EQ(command(run).exit_code, 0);
    EXPECT_THAT(
        command(
            run,
            {R"(handlers.pay.steps=[{"work":"1ms","on_error":["call refund","ack"]},"call card","ack"])"})
            .out,
        HasSubstr("but no call to card"));
    EXPECT_THAT(command(run, {"services.mail={}",
                              R"(handlers.pay.steps=["call card","call mail","call refund","ack"])",
                              R"(promises={"mail":{"only_if":"card"}})"})
                    .out,
                HasSubstr("its call to card was taken back"));
}

TEST(PipelineCoverage, AStoryThatFailsWithoutAFaultGetsNoFaults) {
    const Json document = explored("day-long-delay", {}, {"--seconds", "1"});
    EXPECT_EQ(document["outcome"], "wrong");
    EXPECT_EQ(document["tried"], 1);
}

TEST(PipelineCoverage, TheVerdictTheReasonAndOneFixComeInThisOrder) {
    const std::string out = command({"explore", "error-answer-never-tried.json"}).out;
    EXPECT_THAT(out, testing::MatchesRegex("FAIL:\n.*\nwhy .*\npasses .*\nreplay .*"));
    EXPECT_EQ(out.find("\npasses"), out.rfind("\npasses"));
    EXPECT_THAT(out, Not(HasSubstr("on the handler's step")));
    EXPECT_THAT(command({"explore", "error-answer-never-tried.json", "--verbose"}).out,
                HasSubstr("on the handler's step"));
}

}  // namespace pipeline_coverage_test
}  // namespace redeliver::cli
