#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace run_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

/// A repaired story turned back into the mistake: XACK before the work.
const std::vector<std::string> turned_back = {"run",
                                              "ack-after-work",
                                              "--no-hints",
                                              "--seeds",
                                              "2",
                                              "--jobs",
                                              "1",
                                              "--set",
                                              "worker.acknowledge=before_work"};

/// Also with what would keep the promise, which takes most of the time.
std::vector<std::string> turned_back_with_hints() {
    std::vector<std::string> arguments = turned_back;
    std::erase(arguments, "--no-hints");
    return arguments;
}

TEST(Run, EndsWith0WhenAStoryDoesAsItSays) {
    const Finished finished =
        run_program({.arguments = {"run", "crash-before-xack", "--seeds", "3", "--jobs", "1"}});
    EXPECT_EQ(finished.exit_code, 0) << finished.out;
    EXPECT_EQ(finished.err, "");
    EXPECT_THAT(finished.out, AllOf(HasSubstr("crash-before-xack"), HasSubstr("as expected"),
                                    HasSubstr("work_is_executed_once breaks 3/3"),
                                    HasSubstr("1 story, 3 trials, all as expected")));
}

TEST(Run, EndsWith1AndSaysWhyWhenARepairIsTurnedBack) {
    const Finished finished = run_program({.arguments = turned_back_with_hints()});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(
        finished.out,
        AllOf(HasSubstr("FAIL: "),
              HasSubstr("FAIL  ack-after-work  seed 1  (broke in 2 of 2 seeds)  shrunk 3 → "
                        "1 message\n"),
              HasSubstr("promise: exactly_one_reply\n      whole trial: 3 messages, 1 lost"),
              HasSubstr("\n      why "), HasSubstr("crashes while it handles run-2"),
              HasSubstr("same seed   redeliver replay ack-after-work --seed 1 --set "
                        "worker.acknowledge=before_work\n"),
              HasSubstr("passes      set worker.acknowledge=after_work and republisher"),
              HasSubstr("explain     redeliver explain ack-after-work --seed 1 --set ")));
    EXPECT_THAT(finished.out, Not(HasSubstr("same trial")));
}

TEST(Run, GivesOneVerdictAndTheReasonsOfTheTrialThatItsCommandReplays) {
    // In the shrunk trial, it is worker-1 that crashes.
    EXPECT_THAT(run_program({.arguments = turned_back}).out,
                AllOf(HasSubstr("0.265s   worker-2 crashes"), Not(HasSubstr("UNPROVEN"))));
    const Finished replayed =
        run_program({.arguments = {"replay", "ack-after-work", "--seed", "1", "--set",
                                   "worker.acknowledge=before_work"}});
    EXPECT_THAT(replayed.out,
                AllOf(HasSubstr("0.265s  worker-2   ✂ crash"),
                      HasSubstr("Changed with --set: worker.acknowledge=before_work\n"),
                      Not(HasSubstr("acknowledges last"))));
}

TEST(Run, EndsWith2WhenSomethingWasNotShown) {
    const TemporaryFolder folder;
    const std::string story = folder.write("calm.json", R"({
        "name": "calm", "story": "Nothing happens.", "workload": {"runs": 1},
        "expect": {"holds": ["no_run_lost"], "reaches": ["claimed_from_a_dead_worker"]}})");
    const Finished finished = run_program({.arguments = {"run", story, "--seeds", "2"}});
    EXPECT_EQ(finished.exit_code, 2) << finished.out;
    EXPECT_THAT(finished.out, AllOf(HasSubstr("UNPROVEN: "), HasSubstr("UNPROVEN  calm"),
                                    HasSubstr("claimed_from_a_dead_worker")));
}

TEST(Run, PrintsOnlySurprisesAndTheLastLineWhenQuiet) {
    const Finished finished = run_program(
        {.arguments = {"run", "crash-before-xack", "--seeds", "2", "--jobs", "1", "--quiet"}});
    EXPECT_EQ(std::ranges::count(finished.out, '\n'), 1) << finished.out;
    EXPECT_THAT(finished.out, HasSubstr("1 story, 2 trials, all as expected"));
}

TEST(Run, SumsUpTheCatalogueAndShowsWhatIsUnexpectedInFull) {
    // One seed is too few for some stories. Merging prints the same trials in both forms.
    const TemporaryFolder folder;
    const std::string shards = folder.path().string();
    run_program({.arguments = {"run", "--seeds", "1", "--shard", "1/1", "--out", shards}});
    const Finished screen = run_program({.arguments = {"merge", shards}});
    const Finished rows = run_program({.arguments = {"merge", shards, "--verbose"}});

    const std::string summary = screen.out.substr(0, screen.out.find("\nstory "));
    EXPECT_LT(std::ranges::count(summary, '\n'), 22) << summary;
    EXPECT_THAT(summary, HasSubstr("from delivery 3 on  held 1/1   held 389/389\n"));
    EXPECT_THAT(screen.out, Not(HasSubstr("\nlab-check ")));
    EXPECT_THAT(rows.out, HasSubstr("\nlab-check "));
    const std::size_t blocks = rows.out.find("\n\n");
    EXPECT_THAT(screen.out, HasSubstr(rows.out.substr(blocks, rows.out.rfind(" in ") - blocks)));
    EXPECT_EQ(screen.exit_code, rows.exit_code);
}

TEST(Run, WritesNothingUnlessToldWhere) {
    const TemporaryFolder folder;
    run_program({.arguments = turned_back, .folder = folder.path()});
    EXPECT_THAT(folder.files(), IsEmpty());
}

TEST(Run, WritesTheReportAndACasePerUnexpectedSeed) {
    const TemporaryFolder folder;
    std::vector<std::string> arguments = turned_back;
    arguments.insert(arguments.end(), {"--out", "found"});
    const Finished finished = run_program({.arguments = arguments, .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(
        folder.files(),
        ElementsAre("found/ack-after-work/1/case.json", "found/ack-after-work/1/report.html",
                    "found/ack-after-work/1/shrunk.json", "found/ack-after-work/1/trace.jsonl",
                    "found/annotations.txt", "found/junit.xml", "found/report.html",
                    "found/report.json", "found/summary.md"));
    EXPECT_THAT(finished.out, HasSubstr("open        found/ack-after-work/1/report.html#step="));
    EXPECT_THAT(finished.out,
                HasSubstr("same trial  redeliver replay found/ack-after-work/1/shrunk.json"));

    const Finished replayed = run_program(
        {.arguments = {"replay", "found/ack-after-work/1/case.json"}, .folder = folder.path()});
    EXPECT_EQ(replayed.exit_code, 1);
    EXPECT_THAT(replayed.out, HasSubstr("same fingerprint as recorded"));

    const Finished shrunk = run_program(
        {.arguments = {"replay", "found/ack-after-work/1/shrunk.json"}, .folder = folder.path()});
    EXPECT_THAT(shrunk.out, AllOf(HasSubstr("same fingerprint as recorded"),
                                  HasSubstr("broke      exactly_one_reply")));
}

TEST(Run, AndExplainPutTheUsersOwnPromiseFirst) {
    const TemporaryFolder folder;
    const std::string story = folder.write("own.json", R"({"name": "own",
        "story": "A database crash uses up the deliveries, and a worker crash ships twice.",
        "system": {"kind": "pipeline", "broker": "rabbitmq", "queues": {"jobs": {}},
            "tables": {"parcels": "plain"}, "promises": {"parcels": "exactly_once"},
            "handlers": {"ship": {"on": "jobs", "steps": ["insert parcels", "ack"]}}},
        "faults": {"random": {"crash_database": [1, 1], "crash_worker": [0, 1]}},
        "workload": {"runs": 2}, "seeds": 10})");
    EXPECT_THAT(run_program({.arguments = {"run", story, "--no-hints"}}).out,
                testing::ContainsRegex("seed 9 .*shrunk.*promise: parcels_exactly_once.*"
                                       "seed 1 .*promise: dead_letters_are_deserved"));
    EXPECT_THAT(run_program({.arguments = {"explain", story, "--no-hints"}}).out,
                HasSubstr("seed 9: parcels_exactly_once breaks"));
}

TEST(Run, NamesTheCommandThatExplains) {
    const Finished finished = run_program({.arguments = turned_back});
    const std::string command =
        "redeliver explain ack-after-work --seed 1 --set "
        "worker.acknowledge=before_work --promise exactly_one_reply --no-hints";
    ASSERT_THAT(finished.out, HasSubstr("explain     " + command + "\n"));
    const TemporaryFolder folder;
    const Finished explained =
        run_program({.arguments = {"explain", "ack-after-work", "--seed", "1", "--set",
                                   "worker.acknowledge=before_work", "--promise",
                                   "exactly_one_reply", "--no-hints"},
                     .folder = folder.path()});
    EXPECT_EQ(explained.exit_code, 1);
    EXPECT_THAT(explained.out, HasSubstr("seed 1: exactly_one_reply breaks"));
}

TEST(Run, KeepsNoCaseWhenAllIsAsExpected) {
    const TemporaryFolder folder;
    run_program({.arguments = {"run", "crash-before-xack", "--seeds", "1", "--out", "found"},
                 .folder = folder.path()});
    EXPECT_THAT(folder.files(),
                ElementsAre("found/annotations.txt", "found/junit.xml", "found/report.html",
                            "found/report.json", "found/summary.md"));
}

std::string text_of(const std::filesystem::path& file) {
    std::ifstream in(file);
    return {std::istreambuf_iterator<char>(in), {}};
}

TEST(Run, LeavesAPageThatLeadsToTheTrialWhereItBreaks) {
    const TemporaryFolder folder;
    std::vector<std::string> arguments = turned_back;
    arguments.insert(arguments.end(), {"--out", "./found/"});
    const Finished finished = run_program({.arguments = arguments, .folder = folder.path()});
    EXPECT_THAT(finished.out, EndsWith("\nopen        ./found/report.html\n"));

    const std::string page = text_of(folder.path() / "found" / "report.html");
    EXPECT_THAT(page,
                AllOf(HasSubstr("1 of 1 story did not give its expected result"),
                      HasSubstr("href=\"ack-after-work/1/report.html#step="),
                      HasSubstr("redeliver run ack-after-work --no-hints --seeds 2 --jobs 1 --set "
                                "worker.acknowledge=before_work --out ./found/")));
}

TEST(Run, CountsInJunitAsInItsReport) {
    const TemporaryFolder folder;
    std::vector<std::string> arguments = turned_back;
    arguments.insert(arguments.end(), {"--out", "found"});
    run_program({.arguments = arguments, .folder = folder.path()});

    std::size_t failures = 0;
    std::size_t errors = 0;
    const Json report = Json::parse(text_of(folder.path() / "found" / "report.json"));
    for (const Json& surprise : report["stories"][0]["surprises"])
        ++(surprise["what"] == "path_unreached" ? errors : failures);
    EXPECT_GT(failures, 0u);
    EXPECT_THAT(text_of(folder.path() / "found" / "junit.xml"),
                HasSubstr("failures=\"" + std::to_string(failures) + "\" errors=\"" +
                          std::to_string(errors) + "\""));
}

TEST(Run, HuntsPlantedBugsOnlyForAPage) {
    const Finished finished = run_program({.arguments = {"run", "lab-check", "--bugs"}});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("--bugs requires --out"));
}

TEST(Run, RunsAFileLikeAStoryOfTheCatalogue) {
    const TemporaryFolder folder;
    const std::string story = folder.write("mine.json", R"({
        "name": "mine", "story": "One message, no fault.", "workload": {"runs": 1},
        "expect": {"holds": ["exactly_one_reply"]}})");
    const Finished finished = run_program({.arguments = {"run", story, "--seeds", "2"}});
    EXPECT_EQ(finished.exit_code, 0) << finished.out << finished.err;
    EXPECT_THAT(finished.out, HasSubstr("mine "));
}

TEST(Run, SaysThatAStoryHoldsOnlyByTheDefaultRepublisher) {
    const TemporaryFolder folder;
    const std::string story = folder.write("lost.json", R"({
        "name": "lost", "story": "The only XADD is lost, and nobody submits again.",
        "system": {"users": {"attempts": 1}}, "workload": {"runs": 1},
        "faults": {"pinned": [{"operation": "XADD", "subject": "run-1", "drop": {}}]},
        "expect": {"holds": ["no_run_lost"]}, "seeds": 2})");
    const Finished finished = run_program({.arguments = {"run", story, "--json"}});
    EXPECT_EQ(Json::parse(finished.out)["stories"][0]["unwritten"]["without"],
              Json::array({"republisher.republish=never"}));
}

TEST(Run, HasNoNoteOnSettingsThatOnlyTurnOffOrBoundSomething) {
    const TemporaryFolder folder;
    Json story = Json::parse(R"({"name": "listed", "story": "All messages are listed.",
        "workload": {"runs": 0, "span": "1m"}, "quiet": "15m", "seeds": 2})");
    for (int number = 1; number <= 12; ++number)
        story["workload"]["messages"].push_back({{"number", number}});
    const Finished finished =
        run_program({.arguments = {"run", folder.write("listed.json", story.dump())}});
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_THAT(finished.out, Not(HasSubstr("has no effect")));
}

TEST(Run, NotesAUselessFixOfAFailureButNoMissingSafeguard) {
    const TemporaryFolder folder;
    const std::string story = folder.write("slow.json", R"({
        "name": "slow", "story": "A call takes longer than the idle threshold.",
        "system": {"worker": {"work_time": "40s", "short_circuit": "always_work",
                              "status_changes": "unconditional", "deduplicate": "none",
                              "lease_time": "2m"},
                   "republisher": {"republish": "never"}, "database": {"unique_reply": "absent"}},
        "workload": {"runs": 1}, "seeds": 2})");
    const Finished finished = run_program({.arguments = {"run", story, "--explain-seconds", "0"}});
    EXPECT_EQ(finished.exit_code, 1) << finished.err;
    EXPECT_THAT(finished.out, HasSubstr("worker.lease_time=2m has no effect here"));
    EXPECT_THAT(finished.out, Not(HasSubstr("always_work has no effect")));
}

/// A story of one message and no fault.
std::string small_story(const std::string& name, const std::string& more = "") {
    return "{\"name\": \"" + name + "\", \"story\": \"One message.\", \"workload\": {\"runs\": 1}" +
           more + "}";
}

TEST(Run, IsWhatAFileOrAFolderAsTheFirstWordMeans) {
    const TemporaryFolder folder;
    folder.write("b.json", small_story("second"));
    folder.write("a.json", small_story("first"));
    folder.write("notes.txt", "no story");
    const Finished one =
        run_program({.arguments = {"b.json", "--seeds", "2"}, .folder = folder.path()});
    EXPECT_EQ(one.exit_code, 0) << one.err;
    EXPECT_THAT(one.out, HasSubstr("1 story, 2 trials"));

    const Finished all = run_program({.arguments = {folder.path().string(), "--seeds", "2"}});
    EXPECT_EQ(all.exit_code, 0) << all.err;
    EXPECT_LT(all.out.find("\nfirst "), all.out.find("\nsecond "));
    EXPECT_THAT(all.out, HasSubstr("2 stories, 4 trials"));
}

TEST(Run, JudgesTheOtherStoriesWhereOneHasAnImpossibleFault) {
    const TemporaryFolder folder;
    folder.write("a.json", small_story("first"));
    // An answer that has arrived can no longer be lost.
    folder.write("b.json", small_story("second", R"(, "faults": {"pinned": [{"operation": "XACK",
        "subject": "run-1", "point": "after_reply", "drop": {}}]})"));
    folder.write("c.json", small_story("third"));
    const Finished finished = run_program(
        {.arguments = {"run", ".", "--seeds", "2", "--out", "found"}, .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("b.json: fault 1 of its plan: a message is dropped "));
    EXPECT_THAT(finished.out,
                AllOf(HasSubstr("\nfirst "), HasSubstr("\nthird "), HasSubstr("UNPROVEN  second"),
                      HasSubstr("3 stories, 4 trials, 1 UNPROVEN in ")));
    EXPECT_THAT(text_of(folder.path() / "found" / "junit.xml"), HasSubstr("errors=\"1\""));
}

TEST(Run, RefusesAFolderWithoutStories) {
    const TemporaryFolder folder;
    const Finished finished = run_program({.arguments = {"run", folder.path().string()}});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("this folder has no .json file"));
}

TEST(Run, RunsACaseAsTheOneTrialThatItIs) {
    const TemporaryFolder folder;
    std::vector<std::string> arguments = turned_back;
    arguments.insert(arguments.end(), {"--out", "found"});
    run_program({.arguments = arguments, .folder = folder.path()});

    for (const std::string name : {"case.json", "shrunk.json"}) {
        const std::string file = "found/ack-after-work/1/" + name;
        const Finished broken =
            run_program({.arguments = {"run", file, "--seeds", "9"}, .folder = folder.path()});
        EXPECT_EQ(broken.exit_code, 1) << broken.out << broken.err;
        EXPECT_THAT(broken.out, AllOf(HasSubstr("1 story, 1 trial, "),
                                      HasSubstr("same seed   redeliver replay " + file + "\n")));
        const Finished repaired =
            run_program({.arguments = {"run", file, "--set", "worker.acknowledge=after_work"},
                         .folder = folder.path()});
        EXPECT_EQ(repaired.exit_code, 0) << repaired.out << repaired.err;
    }
}

TEST(Run, FindsTheRepairOfAFileAmongTheOthers) {
    const TemporaryFolder folder;
    const auto story = [](const std::string& name, const std::string& acknowledge) {
        return R"({"name": ")" + name + R"(", "story": "A crash during the work.",
            "system": {"worker": {"count": 2, "acknowledge": ")" +
               acknowledge + R"("}, "republisher": {"republish": "never"}},
            "workload": {"runs": 3, "span": "300ms"},
            "faults": {"pinned": [{"operation": "work", "subject": "run-2", "point": "middle",
                                   "crash": {"restart_after": "2s"}}]},)" +
               (name == "mistake" ? R"("expect": {"breaks": ["exactly_one_reply"]}, "repaired_by":
                   {"scenario": "repair", "differs": "/system/worker/acknowledge"}})"
                                  : R"("expect": {"holds": ["exactly_one_reply"]}})");
    };
    folder.write("mistake.json", story("mistake", "before_work"));
    folder.write("repair.json", story("repair", "after_work"));
    const auto run = [&](const std::vector<std::string>& files) {
        std::vector<std::string> arguments = {"run", "--seeds", "2"};
        arguments.insert(arguments.end(), files.begin(), files.end());
        return run_program({.arguments = arguments, .folder = folder.path()});
    };
    const Finished both = run({"."});
    EXPECT_EQ(both.exit_code, 0) << both.out << both.err;
    const Finished alone = run({"mistake.json"});
    EXPECT_EQ(alone.exit_code, 1);
    EXPECT_THAT(alone.out, HasSubstr("there is no such story here"));
}

TEST(Run, GivesStoriesOfOneNameAFolderEach) {
    const TemporaryFolder folder;
    const std::string never = R"(, "system": {"worker": {"acknowledge": "never"}}, "expect":
        {"holds": ["pending_list_drains"]})";
    folder.write("a.json", small_story("mine", never));
    folder.write("b.json", small_story("mine", never));
    run_program({.arguments = {"run", "a.json", "b.json", "--seeds", "1", "--explain-seconds", "0",
                               "--out", "found"},
                 .folder = folder.path()});
    EXPECT_THAT(folder.files(), AllOf(testing::Contains("found/mine/1/case.json"),
                                      testing::Contains("found/mine-2/1/case.json")));
}

TEST(Run, ExplainsNothingInNoTime) {
    std::vector<std::string> arguments = turned_back;
    arguments.insert(arguments.end(), {"--explain-seconds", "0"});
    const Finished finished = run_program({.arguments = arguments});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out, AllOf(HasSubstr("why "), HasSubstr("explain     redeliver explain"),
                                    Not(HasSubstr("shrunk"))));
}

class Interrupted : public testing::TestWithParam<int> {};

TEST_P(Interrupted, TellsAndWritesWhatThereIsSoFar) {
    const TemporaryFolder folder;
    folder.write("a.json", small_story("short", ", \"seeds\": 2"));
    folder.write("b.json", small_story("endless",
                                       ", \"seeds\": 1000000000, \"expect\": "
                                       "{\"reaches\": [\"short_circuited\"]}"));
    const Finished finished =
        run_program({.arguments = {"run", "a.json", "b.json", "--out", "found"},
                     .folder = folder.path(),
                     .signal = GetParam(),
                     .signal_after = "\nshort "});
    EXPECT_EQ(finished.exit_code, 128 + GetParam());
    EXPECT_THAT(finished.out, HasSubstr(" trials, not finished in "));
    EXPECT_THAT(finished.err, AllOf(HasSubstr("1,000,000,002 trials will take about "),
                                    HasSubstr("redeliver: interrupted after ")));
    const Json report = Json::parse(text_of(folder.path() / "found" / "report.json"));
    EXPECT_EQ(report["stories"][0]["seeds"], 2);
}

INSTANTIATE_TEST_SUITE_P(Signals, Interrupted, testing::Values(SIGINT, SIGTERM));

TEST(Run, AgreesOnTheFingerprintWhateverTheJobs) {
    const auto fingerprint = [](const std::string& jobs) {
        const Finished finished = run_program(
            {.arguments = {"run", "standard", "--seeds", "130", "--jobs", jobs, "--json"}});
        return Json::parse(finished.out)["stories"][0]["fingerprint"].get<std::string>();
    };
    EXPECT_EQ(fingerprint("1"), fingerprint("2"));
}

TEST(Run, CountsSeedsFromWhereItIsTold) {
    const Finished finished =
        run_program({.arguments = {"run", "crash-before-xack", "--from", "18446744073709551613",
                                   "--seeds", "2", "--jobs", "1", "--json"}});
    const Json story = Json::parse(finished.out)["stories"][0];
    EXPECT_EQ(story["first_seed"].get<std::uint64_t>(), 18446744073709551613u);
    EXPECT_EQ(story["promises"].size() > 0, true);
    EXPECT_EQ(finished.exit_code, 0);
}

TEST(Run, AsJsonEndsLikeTheTextDoes) {
    std::vector<std::string> arguments = turned_back;
    arguments.push_back("--json");
    const Finished finished = run_program({.arguments = arguments});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_EQ(Json::parse(finished.out)["as_expected"], false);
}

TEST(Run, AsJsonSaysWhyAndIsTheSameEveryTime) {
    std::vector<std::string> arguments = turned_back_with_hints();
    arguments.push_back("--json");
    const std::string out = run_program({.arguments = arguments}).out;
    const Json finding = Json::parse(out)["stories"][0]["findings"][0];
    EXPECT_EQ(finding["explanation"]["promise"]["name"], "exactly_one_reply");
    EXPECT_GE(finding["objections"][0]["why"].size(), 3u);
    EXPECT_FALSE(finding["explanation"]["variations"]["passing"].empty());
    EXPECT_EQ(out, run_program({.arguments = arguments}).out);
}

TEST(Run, ShowsItsProgressOnATerminalAndTakesItAway) {
    // Long enough on any machine, and ended once it has shown.
    const Finished finished =
        run_program({.arguments = {"run", "standard", "--seeds", "1000000", "--jobs", "1"},
                     .environment = {"LC_ALL=C.UTF-8", "TERM=xterm"},
                     .output = StandardOutput::terminal,
                     .signal = SIGINT,
                     .signal_after = " left"});
    EXPECT_THAT(finished.out, AllOf(HasSubstr("of 1,000,000 trials"), HasSubstr(" left\r\x1b[K")));
}

TEST(Run, ShowsWhereALongTrialIs) {
    const TemporaryFolder folder;
    const std::string story = folder.write(
        "long.json", R"({"name": "long", "story": "Many messages.", "workload": {"runs": 1000000,
                         "span": "20h"}})");
    // Long enough on any machine, and ended once it has shown.
    const Finished finished = run_program({.arguments = {"run", story, "--seeds", "1"},
                                           .environment = {"LC_ALL=C.UTF-8", "TERM=xterm"},
                                           .output = StandardOutput::terminal,
                                           .signal = SIGINT,
                                           .signal_after = "one at "});
    EXPECT_THAT(finished.out, HasSubstr("0 of 1 trial, one at "));
}

TEST(Run, ShowsThatItLooksForTheReason) {
    const Finished finished = run_program({.arguments = turned_back,
                                           .environment = {"LC_ALL=C.UTF-8", "TERM=xterm"},
                                           .output = StandardOutput::terminal});
    EXPECT_THAT(finished.out, HasSubstr("ack-after-work  looking for the reason, "));
}

TEST(Run, HasNoColourOnATerminalWithNoColor) {
    const std::vector<std::string> arguments = {"run", "crash-before-xack", "--seeds", "1",
                                                "--quiet"};
    const auto out = [&](const std::string& variable) {
        return run_program({.arguments = arguments,
                            .environment = {"TERM=xterm", variable},
                            .output = StandardOutput::terminal})
            .out;
    };
    EXPECT_THAT(out("LC_ALL=C.UTF-8"), HasSubstr("\x1b[32mall as expected"));
    EXPECT_THAT(out("NO_COLOR=1"), Not(HasSubstr("\x1b[")));
}

}  // namespace run_test
}  // namespace redeliver::cli
