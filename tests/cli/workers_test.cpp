// `redeliver test` with workers as people have them: processes in another language.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include "tests/cli/program.h"
#include "tests/cli/workers_fixture.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace workers_test {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

TEST_F(WorkersTest, MergesAllShardsOfOneRunAndNoOthers) {
    const auto shard = [&](const std::string& mistake, const std::string& part,
                           const std::string& out) {
        return test(mistake, {"--only", "killed-before", "--shard", part, "--out", out});
    };
    const auto merge = [&](int exit_code, std::vector<std::string> words) {
        words.insert(words.begin(), "merge");
        const Finished finished = run_program({.arguments = words, .folder = folder.path()});
        EXPECT_EQ(finished.exit_code, exit_code) << finished.out << finished.err;
        return finished.out + finished.err;
    };
    const auto file = [&](const std::string& name) {
        return (std::ostringstream() << std::ifstream(folder.path() / name).rdbuf()).str();
    };
    EXPECT_THAT(shard("none", "1/2", "right").out, HasSubstr("shard 1/2, only a part"));
    EXPECT_THAT(merge(64, {"right"}), HasSubstr("missing shards: 2/2"));
    shard("none", "2/2", "right");
    EXPECT_THAT(merge(0, {"right"}), HasSubstr("result     passed"));
    EXPECT_THAT(file("right/shard-1-of-2/shard.json"), Not(HasSubstr("worker.py")));

    // The name needs escapes in a shell, in JSON and in HTML.
    const std::string elsewhere = "<é> & 'b'";
    shard("no_unique_key", "1/2", elsewhere);
    shard("no_unique_key", "2/2", elsewhere);
    std::filesystem::rename(folder.path() / elsewhere, folder.path() / "wrong");
    EXPECT_THAT(merge(1, {"wrong"}), AllOf(HasSubstr("damage     o-1 is processed again"),
                                           HasSubstr("--case out/twice-o-1.json -- python3")));
    EXPECT_EQ(test("no_unique_key", {"--case", "out/twice-o-1.json"}).exit_code, 1);
    EXPECT_EQ(file("out/twice-o-1/report.html").find("-of-2/"), std::string::npos);
    EXPECT_THAT(file("out/junit.xml"), HasSubstr("<failure"));

    EXPECT_THAT(merge(64, {"right/shard-1-of-2", "wrong/shard-2-of-2"}),
                HasSubstr("differ in command"));
    std::filesystem::copy(folder.path() / "right/shard-1-of-2", folder.path() / "copy");
    EXPECT_THAT(merge(64, {"right", "copy"}), HasSubstr("shard 1/2 is there twice"));
    folder.write("copy/texts.json", "{}");
    EXPECT_THAT(merge(64, {"copy"}), HasSubstr("copy/texts.json is missing or damaged"));
    std::string changed = file("copy/shard.json");
    folder.write("copy/shard.json", changed.replace(changed.find("XACK"), 4, "XADD"));
    EXPECT_THAT(merge(64, {"copy"}), HasSubstr("its checksum does not match"));

    EXPECT_THAT(test("none", {"--shard", "1/2", "--random", "5"}).err,
                HasSubstr("--shard cannot be combined with --random"));
    EXPECT_THAT(test("none", {"--shard", "1/2", "--accept", "new.txt"}).err,
                HasSubstr("a shard cannot write it"));
}

TEST_F(WorkersTest, WritesAnIndexAndFilesForCI) {
    const auto file = [&](const std::string& name) {
        std::ostringstream text;
        text << std::ifstream(folder.path() / "ci" / name).rdbuf();
        return text.str();
    };
    const std::vector<std::string> options = {"--only", "killed-before", "--messages",
                                              "1",      "--out",         "ci"};
    const Finished found = test("no_unique_key", options);
    EXPECT_EQ(found.exit_code, 1) << found.err;
    EXPECT_THAT(found.out, AllOf(HasSubstr("index      ci/report.html"),
                                 HasSubstr("need       It must be safe to repeat")));
    EXPECT_THAT(file("report.html"), HasSubstr("1 of 1 break <a href=\"trials/trial-1.html\""));
    EXPECT_THAT(file("junit.xml"), AllOf(HasSubstr("<failure"), HasSubstr("killed before: XACK")));
    EXPECT_THAT(file("annotations.txt"),
                HasSubstr("title=redeliver test%3A TWICE::the work can be repeated if"));
    EXPECT_THAT(file("summary.md"), HasSubstr("### TWICE"));
    EXPECT_EQ(test("no_unique_key", {"--case", "ci/trials/trial-1.json"}).exit_code, 1);

    EXPECT_EQ(test("none", options).exit_code, 0);
    EXPECT_THAT(file("junit.xml"), AllOf(HasSubstr("killed before: XACK"),
                                         Not(HasSubstr("<failure")), Not(HasSubstr("<error"))));
    EXPECT_THAT(file("annotations.txt"), HasSubstr("::notice"));

    // The files of a run that passed must not outlive a run that cannot start.
    EXPECT_EQ(test("no_such_mistake", options).exit_code, 64);
    EXPECT_THAT(file("junit.xml"), HasSubstr("<error"));
}

TEST_F(WorkersTest, WantsMessagesThatBelongTogetherInTheirOrder) {
    const std::string message = "order=o-{n} account=a-{k}";
    const std::vector<std::string> options = {"--workers",   "1",         "--only",
                                              "answer-lost", "--message", message};
    EXPECT_EQ(test("none", options).exit_code, 0);
    // Nobody has asked for it here.
    EXPECT_EQ(test("comes_back_late", {"--workers", "1", "--only", "answer-lost"}).exit_code, 0);
    const Finished found = test("comes_back_late", options);
    EXPECT_EQ(found.exit_code, 1) << found.err;
    EXPECT_THAT(found.out, AllOf(HasSubstr("damage     o-1 takes effect after a later message"),
                                 HasSubstr("--case out/overtaken-o-1.json")));
    const Finished again = test("comes_back_late", {"--case", "out/overtaken-o-1.json"});
    EXPECT_EQ(again.exit_code, 1) << again.err;
    EXPECT_THAT(again.out, HasSubstr("\nOVERTAKEN  o-"));
    // Two workers do not keep it, whatever happens, but where only one of them works at a time.
    EXPECT_THAT(test("none", {"--message", message}).out, HasSubstr("without any fault"));
    EXPECT_EQ(test("one_leads", {"--message", message, "--only", "paused"}).exit_code, 0);
}

TEST_F(WorkersTest, TriesPairsOfFaultsWhereOneIsNotEnough) {
    const std::vector<std::string> only = {"--only", "killed-after", "--messages", "2"};
    // One fault only makes it count a second attempt.
    EXPECT_THAT(test("gives_up_early", only).out, HasSubstr("inconclusive: 1 question to answer"));
    std::vector<std::string> pairs = only;
    pairs.insert(pairs.end(), {"--faults", "2", "--first"});
    const Finished found = test("gives_up_early", pairs);
    EXPECT_EQ(found.exit_code, 1) << found.err;
    EXPECT_THAT(found.out, AllOf(HasSubstr("\npairs "), HasSubstr("left out"),
                                 HasSubstr("LOST       A: the work can be lost"),
                                 HasSubstr("damage     o-1 is never"), HasSubstr("; then"),
                                 HasSubstr("--case out/lost-o-1-by-2.json")));
    const Finished again = test("gives_up_early", {"--case", "out/lost-o-1-by-2.json"});
    EXPECT_EQ(again.exit_code, 1) << again.err;
    EXPECT_THAT(again.out, HasSubstr("\nLOST "));
    EXPECT_EQ(test("none", {"--case", "out/lost-o-1-by-2.json"}).exit_code, 2);

    std::vector<std::string> drawn = only;
    drawn.insert(drawn.end(), {"--random", "3", "--seed", "7", "--verbose"});
    EXPECT_THAT(test("none", drawn).out, HasSubstr("\nrandom     3 of 3 tried"));
    EXPECT_THAT(test("none", {"--seed", "7"}).err, HasSubstr("--random"));
    EXPECT_THAT(test("none", {"--first", "0"}).err, HasSubstr("--first: found '0'"));
    EXPECT_THAT(test("none", {"--faults", "3"}).err, HasSubstr("--faults: found '3'"));
}

TEST_F(WorkersTest, StrikesWorkersWhileTheyStartWhereSomebodyAsks) {
    const std::vector<std::string> options = {"--workers", "1",           "--messages", "1",
                                              "--only",    "answer-lost", "--at-start"};
    EXPECT_EQ(test("none", options).exit_code, 0);
    const Finished found = test("begins_once", options);
    EXPECT_EQ(found.exit_code, 1) << found.err;
    EXPECT_THAT(found.out, AllOf(HasSubstr("\nstarts "), HasSubstr("after the first SET"),
                                 HasSubstr("--case out/ended-at-start.json")));
    const Finished again = test("begins_once", {"--case", "out/ended-at-start.json"});
    EXPECT_EQ(again.exit_code, 1) << again.err;
    EXPECT_THAT(again.out, HasSubstr("\nENDED "));
}

TEST_F(WorkersTest, SaysWhereTheOrderOfEffectsIsNotToBeSeen) {
    Call counters = call("counts_in_one", {"--message", "order=o-{n} account=a-{k}"});
    // Without the file of effects.
    counters.arguments.erase(counters.arguments.begin() + 1, counters.arguments.begin() + 3);
    const Finished finished = run_program(counters);
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("the keys 'paid:{}' cannot show an order"));
}

TEST_F(WorkersTest, TakesFromAFileWhatWouldBeTyped) {
    Call init = call("no_unique_key", {"--only", "killed-before"});
    init.arguments.front() = "worker";
    init.arguments.insert(init.arguments.begin(), "init");
    EXPECT_EQ(run_program(init).exit_code, 0);

    Call test_file = init;
    test_file.arguments = {"test", "worker.json"};
    const Finished found = run_program(test_file);
    EXPECT_EQ(found.exit_code, 1) << found.err;
    EXPECT_THAT(found.out, HasSubstr("damage     o-1 is processed again"));

    // What is typed goes before what the file says.
    Call accepted = test_file;
    accepted.arguments.insert(accepted.arguments.end(), {"--accept", "known.txt"});
    folder.write("known.txt", "TWICE  killed before  XACK\n");
    EXPECT_EQ(run_program(accepted).exit_code, 0);
}

TEST_F(WorkersTest, SaysWhereAFileIsWrong) {
    const auto expect = [&](const std::string& members, const std::vector<std::string>& words) {
        folder.write("worker.json", "{\n" + members + "}");
        const Finished finished =
            run_program({.arguments = {"test", "worker.json"}, .folder = folder.path()});
        EXPECT_EQ(finished.exit_code, 64);
        for (const std::string& word : words) EXPECT_THAT(finished.err, HasSubstr(word));
    };
    const std::string command = R"("command": ["true"],)";
    expect("", {"'command' is missing"});
    expect(R"("command": "python3 worker.py")", {"worker.json:2: /command", "a list of texts"});
    expect(R"("command": [])", {"/command", "a program and its arguments"});
    expect(command + R"("mesage": "order=o-{n}")", {"'mesage'", "nearest is 'message'"});
    expect(command + R"("message": "order=o")", {"worker.json:2: /message", "{n}"});
    expect(command + R"("workers": 99)", {"/workers", "found 99", "from 1 to 16"});
    expect(command + R"("only": ["kiled before"])", {"/only", "'kiled before'", "'killed before'"});
    expect(command + "\"accept\": [\n\"TWICE killed XACK\"]", {"worker.json:3: /accept", "found"});
    expect(command + R"("effects": "cat a", "effects_in": "b")", {"/effects_in", "'effects'"});
}

TEST_F(WorkersTest, CountsCallsOfTheServiceAsEffects) {
    const auto test = [&](const std::string& mistake) {
        Call call = this->call(mistake, {"--only", "answer-lost", "--only", "failed"});
        // Without the file of effects.
        call.arguments.erase(call.arguments.begin() + 1, call.arguments.begin() + 3);
        return run_program(call);
    };
    const Finished again = test("charges_again");
    EXPECT_EQ(again.exit_code, 1) << again.err;
    EXPECT_THAT(again.out, AllOf(HasSubstr("3 effects (seen in the calls 'POST /charges')"),
                                 HasSubstr("after POST /charges is executed")));
    EXPECT_EQ(test("charges_once").exit_code, 0);
}

TEST_F(WorkersTest, WantsAPoisonedMessageToBeSetAside) {
    const std::vector<std::string> options = {"--poison", "order=p-{n} poison=1", "--only",
                                              "answer-lost"};
    EXPECT_EQ(test("none", options).exit_code, 0);
    const Finished stuck = test("keeps_dead_letters", options);
    EXPECT_EQ(stuck.exit_code, 1);
    EXPECT_THAT(stuck.out, HasSubstr("STUCK      A: p-1"));
}

TEST_F(WorkersTest, TakesNoDeadLettersForWorkThatIsDone) {
    Call dead = call("none", {"--message", "order=o-{n} poison=1"});
    // Without the file of effects.
    dead.arguments.erase(dead.arguments.begin() + 1, dead.arguments.begin() + 3);
    const Finished finished = run_program(dead);
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("'dead', which looks like a place for failed messages"));
}

TEST_F(WorkersTest, LeavesNoProcessBehindWhenItIsInterrupted) {
    Call interrupted = call("none", {"--seconds", "100"});
    interrupted.signal = SIGINT;
    interrupted.signal_after = "baseline";
    EXPECT_EQ(run_program(interrupted).exit_code, 130);
    // Every worker of this test has the folder as its own.
    const std::string mine = std::filesystem::canonical(folder.path()).string();
    for (const auto& process : std::filesystem::directory_iterator("/proc")) {
        std::error_code gone;
        const auto place = std::filesystem::read_symlink(process.path() / "cwd", gone);
        EXPECT_NE(place.string(), mine) << process.path();
    }
}

TEST_F(WorkersTest, TellsWhatItHasFoundWhenItIsInterrupted) {
    Call interrupted = call("no_unique_key", {});
    interrupted.signal = SIGINT;
    interrupted.signal_after = "first ";
    const Finished finished = run_program(interrupted);
    EXPECT_EQ(finished.exit_code, 130);
    EXPECT_THAT(finished.out, AllOf(HasSubstr("of 56 tried"), HasSubstr("\ndamage     o-1"),
                                    HasSubstr("--case out/twice-o-1.json")));
}

TEST_F(WorkersTest, SaysWhatToDoWhereNoEffectIsToBeSeen) {
    const Finished finished = test("none", {"--message", "id=o-{n}"});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, AllOf(HasSubstr("exited with exit code 1 in a trial without faults"),
                                    HasSubstr("not in list")));

    Call blind = call("none", {});
    blind.arguments = {"test",       "--effects", "true",
                       "--patience", "3",         "--",
                       "sh",         "-c",        "echo I write to a file; exec \"$@\"",
                       "sh",         "python3"};
    const Call plain = call("none", {});
    blind.arguments.insert(blind.arguments.end(), plain.arguments.end() - 4, plain.arguments.end());
    EXPECT_THAT(run_program(blind).err, AllOf(HasSubstr("'true' printed no line with o-"),
                                              HasSubstr("output     I write to a file")));
}

TEST_F(WorkersTest, SaysWhatARealBrokerNeeds) {
    const auto refusal = [&](std::vector<std::string> options) {
        const Finished finished = test("none", std::move(options));
        EXPECT_EQ(finished.exit_code, 64);
        return finished.err;
    };
    EXPECT_THAT(refusal({"--redis", "mine"}), HasSubstr("found 'mine', expected real"));
    EXPECT_THAT(refusal({"--publish", "node publish.js"}), HasSubstr("a command with {keys}"));
    const std::string publish = "node publish.js {keys}";
    EXPECT_THAT(refusal({"--publish", publish, "--poison", "order=p-{n}"}),
                HasSubstr("--publish cannot be combined with --poison"));
    EXPECT_THAT(refusal({"--publish", publish, "--at-start"}),
                HasSubstr("--publish cannot be combined with --at-start"));
    EXPECT_THAT(refusal({"--publish", publish, "--only", "slow"}),
                HasSubstr("--publish cannot be combined with the fault 'slow'"));
    EXPECT_THAT(refusal({"--postgres", "postgres://db.example.com/shop"}),
                AllOf(HasSubstr("--postgres: found 'db.example.com'"), HasSubstr("localhost")));
}

}  // namespace workers_test
}  // namespace redeliver::cli
