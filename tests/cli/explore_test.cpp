#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace explore_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::Contains;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;

/// What would keep the promises takes most of the time, and nothing here is about that.
Finished explore(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {"explore", "--no-hints"});
    return run_program({.arguments = arguments});
}

/// Without a republisher, one crash of a gateway breaks what `crash-before-xack` should hold.
constexpr const char* with_republisher = "republisher.republish=by_age";

TEST(Explore, EndsWith0WhenAStoryBreaksAsStatedAndSaysSo) {
    const Finished finished = explore({"crash-before-xack", "--set", with_republisher, "--only",
                                       "crash", "--strategy", "enumerate", "--verbose"});
    EXPECT_EQ(finished.exit_code, 0);
    EXPECT_EQ(finished.err, "");
    EXPECT_THAT(finished.out, AllOf(HasSubstr("(crash) were tried"),
                                    HasSubstr("work_is_executed_once broke as expected"),
                                    HasSubstr("on the acting node"), HasSubstr("after_apply")));
}

TEST(Explore, ExplainsTheUnexpectedViolationFirst) {
    const std::string out = explore({"crash-before-xack", "--only", "crash", "--verbose"}).out;
    const std::size_t stated = out.find("\nwork_is_executed_once\n  redeliver replay");
    const std::size_t failed = out.find("\nexactly_one_reply\n  redeliver replay");
    ASSERT_NE(stated, std::string::npos);
    ASSERT_LT(failed, stated);
    EXPECT_THAT(out.substr(failed, stated - failed),
                AllOf(HasSubstr("  shrunk      1 fault, 3 → 1 message"),
                      HasSubstr("  needed      fault 1: before XADD for run-1 is sent"),
                      HasSubstr("  last chance step ")));
}

TEST(Explore, DescribesTheTrialThatItsCommandReplays) {
    // Shrinking rounds this pause up to 40 s.
    EXPECT_THAT(explore({"crash-before-xack", "--only", "long_pause"}).out,
                AllOf(HasSubstr("freezes for 31s"), HasSubstr(R"("pause":{"lasts":"31s"})")));
}

TEST(Explore, LeavesOutKindsOfFault) {
    EXPECT_EQ(explore({"manual-ack", "--only", "crash", "--only", "lose_reply", "--without",
                       "lose_reply", "--json"})
                  .out,
              explore({"manual-ack", "--only", "crash", "--json"}).out);
    EXPECT_THAT(explore({"manual-ack", "--only", "crash", "--without", "crash"}).err,
                HasSubstr("no kind of fault is left"));
}

TEST(Explore, NamesCommandsThatExplain) {
    const std::string out = explore({"crash-before-xack", "--only", "crash", "--verbose"}).out;
    const std::size_t begin = out.find("redeliver explain ");
    ASSERT_NE(begin, std::string::npos);
    std::vector<std::string> command =
        arguments_of(out.substr(begin, out.find('\n', begin) - begin));
    const TemporaryFolder folder;
    const Finished explained = run_program({.arguments = command, .folder = folder.path()});
    EXPECT_EQ(explained.exit_code, 1) << explained.err;
    EXPECT_THAT(explained.out, HasSubstr("exactly_one_reply breaks"));
}

TEST(Explore, WritesShrunkCasesBesideThoseThatItFound) {
    const TemporaryFolder folder;
    run_program({.arguments = {"explore", "crash-before-xack", "--no-hints", "--only", "crash",
                               "--out", "found"},
                 .folder = folder.path()});
    EXPECT_THAT(folder.files(), Contains("found/crash-before-xack/exactly_one_reply/shrunk.json"));
    const Finished replayed = run_program(
        {.arguments = {"replay", "found/crash-before-xack/exactly_one_reply/shrunk.json"},
         .folder = folder.path()});
    EXPECT_THAT(replayed.out, AllOf(HasSubstr("same fingerprint as recorded"),
                                    HasSubstr("broke      exactly_one_reply")));
}

TEST(Explore, SaysThatAllOfAllSingleFaultsWereTried) {
    const Json scope =
        Json::parse(explore({"crash-before-xack", "--only", "crash", "--json"}).out)["scope"];
    const auto all = scope["singles"].get<std::uint64_t>();
    EXPECT_EQ(scope["singles_tried"], all);
    EXPECT_EQ(scope["complete"], true);
    // In text, in one line whatever its width.
    EXPECT_THAT(explore({"crash-before-xack", "--only", "crash"}).out,
                HasSubstr("all " + std::to_string(all) + " of " + std::to_string(all) +
                          " single faults of 1 of 35 kinds (crash) were tried"));
}

TEST(Explore, EndsWith1WhenARepairedStoryDoesNotStandASingleFault) {
    // Nobody republishes: a gateway that dies between its insert and its XADD loses the run.
    const Finished finished = explore({"done-run-is-skipped", "--only", "crash"});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out,
                AllOf(HasSubstr("FAIL"), HasSubstr("no_run_lost was expected to hold")));
}

TEST(Explore, EndsWith2WhenItsBudgetEndsBeforeAllWasTried) {
    const Finished finished = explore({"standard", "--only", "crash", "--trials", "10"});
    EXPECT_EQ(finished.exit_code, 2);
    EXPECT_THAT(finished.out, HasSubstr("the budget ran out before everything was tried"));
}

TEST(Explore, EndsWith0OnceAStoryWithOnlyBreaksHasBrokenThoughItsBudgetEnds) {
    const Finished finished =
        explore({"crash-before-xack", "--set", "expect.holds=[]", "--trials", "500"});
    EXPECT_EQ(finished.exit_code, 0);
    EXPECT_THAT(finished.out, AllOf(HasSubstr("work_is_executed_once broke as expected"),
                                    HasSubstr("the budget ran out before everything was tried")));
    EXPECT_EQ(explore({"crash-before-xack", "--set", "expect.holds=[]", "--trials", "5"}).exit_code,
              2)
        << "before it broke";
}

TEST(Explore, PrintsACommandThatShowsTheBreachAgain) {
    const Json document = Json::parse(explore({"crash-before-xack", "--only", "crash", "--set",
                                               "worker.idle_threshold=5s", "--json"})
                                          .out);
    const Json breach = document["breaches"].back();
    std::vector<std::string> command = arguments_of(breach["commands"][0]);
    command.push_back("--json");
    const Json replayed = Json::parse(run_program({.arguments = command}).out);

    std::vector<std::string> broken;
    for (const Json& verdict : replayed["verdicts"])
        if (verdict["verdict"] == "violated") broken.push_back(verdict["promise"]);
    EXPECT_THAT(broken, Contains(breach["promise"].get<std::string>()));
}

TEST(Explore, WritesACaseForEachPromiseThatBroke) {
    const TemporaryFolder folder;
    run_program({.arguments = {"explore", "crash-before-xack", "--no-hints", "--only", "crash",
                               "--out", "found"},
                 .folder = folder.path()});
    const std::string path = "found/crash-before-xack/work_is_executed_once/case.json";
    EXPECT_THAT(folder.files(), AllOf(Contains("found/report.json"), Contains("found/report.html"),
                                      Contains(path)));

    const Finished replayed = run_program({.arguments = {"replay", path}, .folder = folder.path()});
    EXPECT_THAT(replayed.out, AllOf(HasSubstr("same fingerprint as recorded"),
                                    HasSubstr("broke      work_is_executed_once")));
}

TEST(Explore, WritesNothingUnlessToldWhere) {
    const TemporaryFolder folder;
    run_program({.arguments = {"explore", "crash-before-xack", "--no-hints", "--only", "crash"},
                 .folder = folder.path()});
    EXPECT_THAT(folder.files(), IsEmpty());
}

TEST(Explore, LeavesAPageThatLeadsToTheTrialWhereItBreaks) {
    const TemporaryFolder folder;
    const Finished finished =
        run_program({.arguments = {"explore", "crash-before-xack", "--no-hints", "--only", "crash",
                                   "--out", "found"},
                     .folder = folder.path()});
    EXPECT_THAT(finished.out, EndsWith("\nopen        found/report.html\n"));
    std::ifstream in(folder.path() / "found" / "report.html");
    const std::string page{std::istreambuf_iterator<char>(in), {}};
    EXPECT_THAT(
        page,
        AllOf(HasSubstr("<h1>crash-before-xack did not give its expected result</h1>"),
              HasSubstr("href=\"crash-before-xack/exactly_one_reply/report.html#step="),
              HasSubstr("redeliver explore crash-before-xack --no-hints --only crash --out found"),
              HasSubstr("<td class=\"\">XREADGROUP</td><td class=\"\">before_send</td>")));
}

TEST(Explore, TriesSeedsWithTheOtherStrategies) {
    for (const std::string strategy : {"random", "swarm"}) {
        const Json document = Json::parse(
            explore({"standard", "--strategy", strategy, "--trials", "300", "--json"}).out);
        EXPECT_EQ(document["tried"], 300);
        EXPECT_EQ(document["scope"], Json());
        EXPECT_NE(document["outcome"], "wrong");
    }
}

TEST(Explore, EndsWith2UnlessEveryFaultToldOftenEnough) {
    const auto random = [](const std::string& story, const std::string& least) {
        return explore({story, "--strategy", "random", "--trials", "300", "--minimum-hits", least});
    };
    const Finished few = random("standard", "300");
    EXPECT_EQ(few.exit_code, 2);
    EXPECT_THAT(few.out, AllOf(HasSubstr("effective hits"), HasSubstr("fewer than 300")));
    EXPECT_EQ(random("standard", "1").exit_code, 0);
    const Finished none = random("lab-check", "1");
    EXPECT_EQ(none.exit_code, 2);
    EXPECT_THAT(none.out, HasSubstr("has no random faults"));
    EXPECT_EQ(explore({"standard", "--minimum-hits", "1"}).exit_code, 64);
}

TEST(Explore, RefusesWhatItDoesNotKnow) {
    const Finished strategy = explore({"standard", "--strategy", "enumarate"});
    EXPECT_EQ(strategy.exit_code, 64);
    EXPECT_THAT(strategy.err, HasSubstr("'enumarate'; nearest is 'enumerate'"));
    const Finished kind = explore({"standard", "--only", "crush"});
    EXPECT_EQ(kind.exit_code, 64);
    EXPECT_THAT(kind.err, HasSubstr("crash"));
    EXPECT_EQ(explore({"standard", "--faults", "3"}).exit_code, 64);
    EXPECT_EQ(explore({"standard", "--strategy", "random", "--faults", "1"}).exit_code, 64);
    EXPECT_EQ(explore({}).exit_code, 64);
}

TEST(Explore, ShowsItsProgressOnATerminal) {
    // Long enough on any machine, and ended once it has shown.
    const Finished finished = run_program({.arguments = {"explore", "standard", "--faults", "2"},
                                           .environment = {"LC_ALL=C.UTF-8", "TERM=xterm"},
                                           .output = StandardOutput::terminal,
                                           .signal = SIGINT,
                                           .signal_after = " trials  "});
    EXPECT_THAT(finished.out, HasSubstr(" trials  "));
}

}  // namespace explore_test
}  // namespace redeliver::cli
