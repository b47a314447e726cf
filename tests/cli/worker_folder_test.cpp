// The output folders of `test`, `merge` and `review` can be trusted.

#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <thread>

#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "tests/cli/workers_fixture.h"

namespace redeliver::cli {
namespace worker_folder_test {

namespace fs = std::filesystem;

using testing::AllOf;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsSupersetOf;

class WorkerFolders : public WorkersTest {
protected:
    Finished quick_test(const std::string& mistake, std::vector<std::string> options = {}) const {
        options.insert(options.end(),
                       {"--only", "killed-before", "--messages", "1", "--jobs", "1"});
        return test(mistake, std::move(options));
    }

    Finished command(const std::string& line) const {
        return run_program(
            {.arguments = arguments_of("redeliver " + line), .folder = folder.path()});
    }

    void write(const std::string& name, const std::string& content) const {
        write_file(folder.path() / name, content);
    }

    std::string text(const std::string& name) const { return read_file(folder.path() / name); }
};

TEST_F(WorkerFolders, ThatHoldTheUsersReportsAreRefused) {
    write("out/summary.md", "my notes");
    write("out/report.html", "my page");
    const Finished refused = quick_test("none");
    EXPECT_EQ(refused.exit_code, 64);
    EXPECT_THAT(refused.err, HasSubstr("redeliver did not write out/report.html"));
    EXPECT_THAT(folder.files(), ElementsAre("out/report.html", "out/summary.md"));
    EXPECT_EQ(text("out/summary.md") + text("out/report.html"), "my notesmy page");
}

TEST_F(WorkerFolders, KeepTheUsersFilesBesideAFinding) {
    ASSERT_EQ(quick_test("no_unique_key").exit_code, 1);
    const std::vector<std::string> first = folder.files();
    const std::vector<std::string> mine = {"out/trials/trial-9.html", "out/twice-o-1/build-1.log",
                                           "out/twice-o-1/changed-files/notes.txt"};
    for (const std::string& name : mine) write(name, "mine");
    EXPECT_EQ(quick_test("no_unique_key").exit_code, 1);
    EXPECT_THAT(folder.files(), AllOf(IsSupersetOf(first), IsSupersetOf(mine)));
    EXPECT_EQ(folder.files().size(), first.size() + mine.size());
    EXPECT_EQ(quick_test("none").exit_code, 0);
    EXPECT_THAT(folder.files(), IsSupersetOf(mine));
    EXPECT_FALSE(fs::exists(folder.path() / "out/twice-o-1/worker-1.log"));
}

TEST_F(WorkerFolders, ThatCannotHoldAFindingStillGiveExitCode1) {
    fs::create_directories(folder.path() / "out/twice-o-1.json/occupied");
    const Finished finished = quick_test("no_unique_key");
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.err, HasSubstr("cannot write"));
}

TEST_F(WorkerFolders, AreRefusedUntilTheCommandInThemIsKilled) {
    const fs::path program = house::build_folder() / "redeliver";
    const fs::path out = folder.path() / "out";
    const ::pid_t first = ::fork();
    ASSERT_GE(first, 0);
    if (first == 0) {
        ::execl(program.c_str(), "redeliver", "run", "standard", "--seeds", "100000", "--jobs", "1",
                "--quiet", "--out", out.c_str(), nullptr);
        ::_exit(127);
    }
    for (int i = 0; i < 1000 && !fs::exists(out / "junit.xml"); ++i)
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    const Finished refused = quick_test("none");
    ::kill(first, SIGKILL);
    ::waitpid(first, nullptr, 0);
    EXPECT_EQ(refused.exit_code, 64);
    EXPECT_THAT(refused.err, HasSubstr("another redeliver command is writing to out"));
    EXPECT_EQ(quick_test("none").exit_code, 0);
}

TEST_F(WorkerFolders, GetNoAcceptFileFromAnInterruptedTest) {
    Call interrupted = call("no_unique_key", {"--accept", "accept.txt", "--jobs", "1"});
    interrupted.signal = SIGINT;
    interrupted.signal_after = "first ";
    EXPECT_EQ(run_program(interrupted).exit_code, 130);
    EXPECT_FALSE(fs::exists(folder.path() / "accept.txt"));
}

TEST_F(WorkerFolders, AreMergedOnlyIfAllShardsFinishedOnOneVersion) {
    const auto shard = [&](const std::string& part) {
        return quick_test("none", {"--shard", part}).exit_code;
    };
    write("billing/charge.py", "RETRIES = 1\n");
    write("node_modules/tool/index.js", "// built on the first machine\n");
    ASSERT_EQ(shard("1/2"), 0);
    write("node_modules/tool/index.js", "// built on the second machine\n");
    write("only_here.py", "");
    ASSERT_EQ(shard("2/2"), 0);
    for (const char* const name : {"shard.json", "texts.json", "sources.txt"})
        EXPECT_TRUE(is_own_file(folder.path() / "out/shard-1-of-2" / name)) << name;
    const Finished merged = command("merge out");
    EXPECT_EQ(merged.exit_code, 0) << merged.err;
    EXPECT_THAT(merged.err, ContainsRegex("shard 1/2 started at 2.*shard 2/2 started at 2"));

    EXPECT_EQ(quick_test("none", {"--shard", "2/2", "--no-such-option"}).exit_code, 64);
    EXPECT_THAT(command("merge out").err, HasSubstr("missing shards: 2/2"));
    EXPECT_THAT(text("out/junit.xml"), HasSubstr("not finished"));

    write("billing/charge.py", "RETRIES = 2\n");
    ASSERT_EQ(shard("2/2"), 0);
    const Finished mixed = command("merge out");
    EXPECT_EQ(mixed.exit_code, 64);
    EXPECT_THAT(mixed.err,
                HasSubstr("shards 1/2 and 2/2 tested different versions of billing/charge.py"));
}

TEST_F(WorkerFolders, AreReviewedUnderTheOptionThatNamedThem) {
    fs::create_directory(folder.path() / "found");
    fs::copy(house::source_root() / "tests/tester/corpus/cause-lost-update.jsonl.gz",
             folder.path() / "found/evidence.jsonl.gz");
    ASSERT_EQ(command("review found").exit_code, 1);
    for (const auto& entry : fs::directory_iterator(folder.path() / "found"))
        if (entry.is_directory()) write_attachments(entry.path(), {{"api-1.log", "of the run"}});
    const std::vector<std::string> before = folder.files();
    EXPECT_EQ(command("review --out found").exit_code, 1);
    EXPECT_EQ(folder.files(), before);

    EXPECT_EQ(command("test --no-such-option --out found").exit_code, 64);
    EXPECT_EQ(folder.files(), before);
}

}  // namespace worker_folder_test
}  // namespace redeliver::cli
