// A result claims no more than was checked. The stories are in tests/cli/claims.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace claims_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

/// Runs commands in a folder with a copy of the stories.
class Claims : public testing::Test {
protected:
    Claims() { copy(house::source_root() / "tests/cli/claims", folder.path()); }

    Finished command(const std::string& line) const {
        std::istringstream words(line);
        return run_program({.arguments = {std::istream_iterator<std::string>(words), {}},
                            .folder = folder.path()});
    }
    Json document(const std::string& line) const {
        return Json::parse(command(line + " --json").out);
    }
    std::string file(const std::string& name) const {
        std::ifstream in(folder.path() / name);
        return {std::istreambuf_iterator<char>(in), {}};
    }
    /// Runs the command that the output has after this label.
    Finished follow(const Finished& earlier, const std::string& label) const {
        std::smatch found;
        EXPECT_TRUE(std::regex_search(earlier.out, found,
                                      std::regex("\n *" + label + " +(redeliver .*)\n")))
            << earlier.out;
        return run_program({.arguments = arguments_of(found[1].str()), .folder = folder.path()});
    }

    TemporaryFolder folder;
};

std::string unwrapped(const Finished& finished) {
    return std::regex_replace(finished.out, std::regex("\\s+"), " ");
}

TEST_F(Claims, APromiseUnderHoldsMustHoldWhateverIsUnderBreaks) {
    const Finished finished = command("explore no-republisher.json --only crash");
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(unwrapped(finished),
                AllOf(HasSubstr("no_run_lost was expected to hold, but broke in 24 of 314 trials"),
                      ContainsRegex("why .*gateway-. crashes .* before its XADD.* has no reply")));
    EXPECT_EQ(follow(finished, "check").exit_code, 0);
}

TEST_F(Claims, AnExpectedBreakDoesNotExcuseAnUnfinishedSearch) {
    EXPECT_EQ(command("explore four-promises --only crash --trials 20 --no-hints").exit_code, 2);
    EXPECT_EQ(
        command("explore four-promises --only crash --trials 20 --no-hints --set expect.holds=[]")
            .exit_code,
        0);
}

TEST_F(Claims, ABrokenBaselineEndsTheSearchUnlessABreakNeedsAFault) {
    const std::string search =
        R"(explore four-promises --only crash --no-hints --set expect={"holds":["replies_keep_session_order"],"breaks":)";
    EXPECT_EQ(document(search + "[]}")["tried"], 1);
    const Json all =
        document(search + R"(["exactly_one_reply"]} --set database.unique_reply=absent)");
    EXPECT_EQ(all["outcome"], "wrong");
    EXPECT_GT(all["tried"], 300);
}

TEST_F(Claims, RunNamesTheFaultsAndTheSafeguardsThatAreOff) {
    EXPECT_THAT(
        unwrapped(command("run poison-moved-at-once")),
        AllOf(ContainsRegex("safe against these faults: \\[[^]]*crash"),
              HasSubstr("safeguards that are off: republisher.republish=never"),
              ContainsRegex("this repair does not survive a crash of gateway-. before XADD")));
    // The stored result is not about a changed story.
    EXPECT_THAT(
        unwrapped(command("run poison-moved-at-once --set republisher.republish=by_age_when_idle")),
        AllOf(Not(HasSubstr("this repair")), Not(HasSubstr("safeguards that are off"))));
    EXPECT_THAT(unwrapped(command("list poison-moved-at-once")), Not(HasSubstr("survive")));
    EXPECT_EQ(command("explore crash-before-xack --only crash --no-hints").exit_code, 1);
}

TEST_F(Claims, PoisonIsDeadLetteredOneDeliveryLaterIfACrashInterruptsTheThird) {
    const Finished replay = command(
        R"(replay four-promises --seed 1 --set faults={"until":"100s","pinned":[{)"
        R"("operation":"work","subject":"run-4","occurrence":3,"point":"middle","crash":{}}]})");
    EXPECT_EQ(replay.exit_code, 0) << replay.err;
    EXPECT_THAT(unwrapped(replay), HasSubstr("poison after 4 deliveries"));
    EXPECT_THAT(unwrapped(command("list chat --promises")),
                HasSubstr("at the threshold, or later if a fault interrupts that delivery"));
}

TEST_F(Claims, RunNamesOnlyTheRandomFaultsThatFired) {
    EXPECT_THAT(unwrapped(command(
                    R"(run failover.json --set faults.random={"lose_reply":[1,1],"reset":[0,0]})")),
                HasSubstr("safe against these faults: random lose_reply "));
    EXPECT_THAT(command("run failover.json").out, Not(HasSubstr("safe")));
}

TEST_F(Claims, RunCountsTheWorkOnPoisonOverAllItsEntries) {
    const Finished nine = command("run one-poison.json");
    EXPECT_EQ(nine.exit_code, 0);
    EXPECT_THAT(nine.out,
                HasSubstr("a poison message was worked on up to 9 times; the threshold is 3"));
    const std::string bounded =
        R"(run one-poison.json --explain-seconds 0 --set expect.holds=["poison_work_is_bounded"])";
    EXPECT_EQ(command(bounded).exit_code, 1);
    const Json three = document(bounded + " --set republisher.republish=by_age_when_idle");
    EXPECT_EQ(three["as_expected"], true);
    EXPECT_EQ(three["stories"][0]["poison_executions"], 3);
}

TEST_F(Claims, AnExcuseGivesItsRealReason) {
    EXPECT_THAT(unwrapped(command("run late-letter.json")),
                AllOf(HasSubstr("excused, because a fault interrupted the delivery"),
                      Not(HasSubstr("server lost"))));
    EXPECT_THAT(command("replay late-letter.json").out, HasSubstr("the run has failed already"));
}

TEST_F(Claims, TheExampleIsATrialInWhichAUserLosesSomething) {
    const Json breach = document("explore failover.json --no-hints --out found")["breaches"][0];
    for (const char* const name : {"case.json", "shrunk.json"})
        EXPECT_EQ(document("replay found/failover/" + breach["promise"].get<std::string>() + "/" +
                           name)["totals"]["lost"],
                  1)
            << name;
}

TEST_F(Claims, WhyShowsAPlainCrashAndTheWriteThatAReadHasMissed) {
    EXPECT_THAT(
        unwrapped(command("explore claim-check.json --no-hints")),
        AllOf(
            ContainsRegex(
                "deletes a row in payloads.* crashes .* before its 'ack'.* finds no matching row"),
            Not(HasSubstr("cut off"))));
    EXPECT_THAT(
        unwrapped(command("explore in-progress.json --no-hints")),
        ContainsRegex("status=in_progress.* finds no matching row .* with status completed"));
}

TEST_F(Claims, AChangeUnderWhichAHealthyMessageNeverSettlesIsNoFix) {
    const Json changes =
        document("explore claim-check.json")["breaches"][0]["explanation"]["variations"];
    EXPECT_THAT(changes["passing"].dump(), Not(HasSubstr("redrive")));
    // If work follows the delete, only the redrive is left.
    const Json rest = document(
        R"(explore claim-check.json --set handlers.worker.steps=[{"read":"payloads","if_missing":["nack"]},{"insert":"results"},{"delete":"payloads"},{"work":"1ms"},"ack"])")
        ["breaches"][0]["explanation"]["variations"];
    EXPECT_THAT(rest["passing"], testing::IsEmpty());
    EXPECT_THAT(rest["partial"].dump(), ContainsRegex("redrive.*never settles"));
    const Finished finished = command("explore claim-check.json");
    EXPECT_THAT(unwrapped(finished),
                HasSubstr("passes in worker, acknowledge a message whose row in payloads is gone"));
    EXPECT_EQ(follow(finished, "check").exit_code, 0);
}

TEST_F(Claims, APromiseUnderBreaksDoesNotCountAgainstAFix) {
    EXPECT_THAT(command("explore four-promises --only fail_over_server").out,
                HasSubstr("passes      --set database.replication=synchronous"));
}

TEST_F(Claims, AFixIsFoundThoughOnlyAFaultTestsItsPromise) {
    ASSERT_EQ(command("init").exit_code, 0);
    EXPECT_THAT(command("run mine.json --seeds 5").out,
                AllOf(HasSubstr("as expected: 2 hold\n"), HasSubstr("not tested: one_run_per")));
    EXPECT_THAT(
        command("explore mine.json --only crash --set workload.runs=2 --set users.retry_key=fresh")
            .out,
        HasSubstr("passes      --set users.retry_key=same"));
}

TEST_F(Claims, TheFirstFixDoesNotMultiplyTheWorkOnPoison) {
    const std::string search =
        R"(explore one-poison.json --only crash --set republisher.republish=never --set workload.runs=2 --set expect.holds=["no_run_lost"])";
    EXPECT_THAT(unwrapped(command(search)),
                HasSubstr("passes --set republisher.republish=by_age_when_"));
    EXPECT_THAT(unwrapped(command(search + " --verbose")),
                ContainsRegex("most executions of a poison message 3 → (9|10)"));
    const Finished two = command(
        R"(run one-poison.json --set republisher.republish=never --set worker.on_failure=acknowledge --set workload.runs=10 --set expect.holds=["no_run_lost","exactly_one_reply","poison_is_isolated"])");
    EXPECT_THAT(follow(two, "check").out, HasSubstr("worked on up to 3 times"));
}

TEST_F(Claims, TheExampleHasNoFaultIfNoneIsNeeded) {
    EXPECT_THAT(command("explore four-promises --only crash --no-hints").out,
                HasSubstr("needed      no fault"));
}

TEST_F(Claims, AFixShowsItsStepsAndIsSavedForAShortCheck) {
    const Finished finished = command("explore offset-reset.json");
    EXPECT_THAT(finished.out,
                ContainsRegex("handlers.notifier.steps:\n +- call merchant\n +insert seen\n"
                              " +if_exists:\n +ack\n +\\+ call merchant\n +ack\n"));
    EXPECT_THAT(finished.out,
                AllOf(HasSubstr("check       redeliver explore out/offset-reset/repaired.json\n"),
                      Not(HasSubstr("remains"))));
    EXPECT_EQ(follow(finished, "check").exit_code, 0);
}

TEST_F(Claims, AFixSaysWhatItsCheckWillStillFind) {
    const Finished finished = command("explore mail-twice.json");
    const Finished check = follow(finished, "check");
    EXPECT_EQ(check.exit_code, 1);
    std::smatch found;
    const std::string text = unwrapped(finished);
    ASSERT_TRUE(
        std::regex_search(text, found,
                          std::regex("remains (dead_letters_are_deserved .*? trials) the faults "
                                     "that still break a promise are [a-z_, ]+ check")));
    EXPECT_THAT(unwrapped(check), HasSubstr(found[1].str()));
}

TEST_F(Claims, ASavedRepairReplacesNoFile) {
    create_directories(folder.path() / "out/offset-reset");
    folder.write("out/offset-reset/repaired.json", "my own edits");
    for (int times = 0; times < 2; ++times)
        EXPECT_THAT(command("explore offset-reset.json --only crash").out,
                    HasSubstr("explore out/offset-reset/repaired-2.json --only crash\n"));
    EXPECT_EQ(file("out/offset-reset/repaired.json"), "my own edits");
}

TEST_F(Claims, ARepairThatIsNotSavedHasItsSettingsInTheCheck) {
    const Json fix =
        document("explore offset-reset.json --only crash")["breaches"][0]["explanation"]
                                                          ["variations"]["passing"][0];
    EXPECT_EQ(fix["check"]["file"], nullptr);
    EXPECT_FALSE(exists(folder.path() / "out"));
    folder.write("out", "a file in the place of the folder");
    const Finished finished = command("explore offset-reset.json --only crash");
    EXPECT_THAT(finished.out, HasSubstr(fix["check"]["command"].get<std::string>() + "\n"));
    EXPECT_EQ(follow(finished, "check").exit_code, 0);
}

TEST_F(Claims, ExploreTakesAFolderAndWritesJunit) {
    create_directory(folder.path() / "suite");
    folder.write("suite/a.json", file("failover.json"));
    EXPECT_EQ(document("explore suite --only crash")["stories"].size(), 1U);
    folder.write("suite/b.json", file("no-republisher.json"));
    const Finished finished =
        command("explore suite four-promises --only crash --no-hints --out found");
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out, AllOf(ContainsRegex("^failover +as expected\n"),
                                    ContainsRegex("\nno-republisher +FAIL\n"),
                                    ContainsRegex("\n3 stories, [0-9,]+ trials, 1 FAIL in")));
    EXPECT_THAT(file("found/junit.xml"),
                AllOf(ContainsRegex("<testsuite name=\"failover\"[^>]* failures=\"0\""),
                      ContainsRegex("<testsuite name=\"no-republisher\"[^>]* failures=\"2\""),
                      HasSubstr("redeliver replay found/no-republisher/no_run_lost/case.json")));
    EXPECT_THAT(file("found/report.html"), HasSubstr("href=\"no-republisher/report.html\""));
    EXPECT_THAT(file("found/no-republisher/report.html"),
                HasSubstr("href=\"no_run_lost/report.html#step="));
    EXPECT_EQ(Json::parse(file("found/report.json"))["outcome"], "wrong");
}

TEST_F(Claims, JunitIsRedWheneverExploreIs) {
    EXPECT_EQ(command("explore failover.json --only crash --trials 3 --out found").exit_code, 2);
    EXPECT_THAT(file("found/junit.xml"), ContainsRegex("<error [^>]*budget ran out"));
}

TEST_F(Claims, TheShardsOfASuiteMergeToTheSameResult) {
    const std::string search =
        "explore failover.json no-republisher.json --only crash --only fail_over_server --no-hints";
    for (const char* const shard : {"1/2", "2/2"})
        EXPECT_EQ(command(search + " --out shards --shard " + shard).exit_code, 0);
    EXPECT_EQ(document("merge shards"), document(search));
}

TEST_F(Claims, AStoryThatASuiteCannotTakeIsRefusedBeforeAnyTrial) {
    const Finished finished = command("explore tiny standard --strategy exhaustive");
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_EQ(finished.out, "");
    EXPECT_EQ(command("explore tiny standard --by-step").exit_code, 64);
}

TEST_F(Claims, ASweepRecommendsTheBestValueThatAFaultBreaks) {
    const std::string sweep = "sweep failover.json --vary worker.batch=1,5 --want lost=0 --seeds 5";
    const Finished finished = command(sweep);
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(unwrapped(finished),
                ContainsRegex("take worker.batch=.* but it does not survive fail_over_server"));
    EXPECT_EQ(command(sweep + " --without fail_over_server").exit_code, 0);
}

TEST_F(Claims, ASweepNamesTheConditionThatAFaultMissesAndReplaysIt) {
    const Finished finished =
        command("sweep failover.json --vary worker.batch=1,5 --want worked_twice=0 --seeds 5");
    EXPECT_THAT(unwrapped(finished), HasSubstr("worked_twice=0 is missed"));
    EXPECT_THAT(follow(finished, "").out, HasSubstr("was worked on a second time"));
}

TEST_F(Claims, ADesignWithoutTablesNeedsNoSafeguardOfTheDatabase) {
    const std::string story = R"({"name": "mail", "story": "It sends mail.", "system": {
        "kind": "pipeline", "broker": "sqs", "queues": {"jobs": {}}, "services": {"mail": {}},
        "handlers": {"mailer": {"on": "jobs", "steps": ["call mail", "ack"]}},
        "promises": {"mail": "at_least_once"}}, "seeds": 1})";
    folder.write("mail.json", story);
    EXPECT_THAT(command("run mail.json").out,
                AllOf(HasSubstr("held: "), Not(HasSubstr("safeguards"))));
    EXPECT_THAT(command(R"(run mail.json --set tables={"log":"plain"})").out,
                ContainsRegex("safeguards that are off: .*database.replication=asynchronous"));
}

TEST_F(Claims, TheStarterSurvivesEverySingleFault) {
    ASSERT_EQ(command("init").exit_code, 0);
    EXPECT_EQ(command("explore mine.json --set workload.runs=2").exit_code, 0);
    EXPECT_EQ(
        document(
            "run mine.json --seeds 5 --set workload.poison=1")["stories"][0]["poison_executions"],
        3);
}

TEST_F(Claims, DetailsAreForVerbose) {
    const auto has_details = AllOf(ContainsRegex("\ntotals "), ContainsRegex(" setting +run-"));
    EXPECT_THAT(command("replay ack-before-work").out,
                AllOf(Not(HasSubstr("\ntotals ")), Not(ContainsRegex(" setting +run-"))));
    EXPECT_THAT(command("replay ack-before-work --verbose").out, has_details);
    EXPECT_THAT(command("explain ack-before-work --no-hints").out, Not(HasSubstr("last chance")));
    EXPECT_THAT(command("explain ack-before-work --no-hints --verbose").out,
                HasSubstr("last chance"));
}

TEST_F(Claims, ListTakesTheNameOfAListWithoutDashes) {
    EXPECT_EQ(command("list faults").out, command("list --faults").out);
    EXPECT_THAT(command("list chat faults").out,
                AllOf(HasSubstr("\ncrash_worker "), HasSubstr("\nfail_over_server ")));
    EXPECT_EQ(command("list jobs settings").out, command("list jobs --settings").out);
}

}  // namespace claims_test
}  // namespace redeliver::cli
