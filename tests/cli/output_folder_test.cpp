// An output folder is green only after a finished run, and keeps the files of the user.

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <csignal>
#include <map>

#include "cli/io/own_files.h"
#include "tester/world/process/descriptor.h"
#include "tests/cli/story_folder.h"

namespace redeliver::cli {
namespace output_folder_test {

using testing::AllOf;
using testing::AnyOf;
using testing::Contains;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class OutputFolders : public StoryFolder {
protected:
    void SetUp() override {
        write("stories/good.json", charge_story("good"));
        write("wrong.json", charge_story("wrong", "none"));
        write("bad.json", "{");
    }

    std::map<std::string, std::string> contents_of(const std::string& folder) const {
        std::map<std::string, std::string> contents;
        for (const std::string& file : files())
            if (file.starts_with(folder + "/"))
                contents[file.substr(folder.size() + 1)] = text(file);
        return contents;
    }

    std::vector<std::string> files_in(const std::string& folder) const {
        std::vector<std::string> names;
        for (const auto& [name, content] : contents_of(folder)) names.push_back(name);
        return names;
    }

    void expect_unfinished(const std::string& folder) const {
        EXPECT_THAT(text(folder + "/junit.xml"), HasSubstr("<error type=\"not finished\""));
        EXPECT_THAT(text(folder + "/junit.xml"), Not(HasSubstr("failures=\"0\" errors=\"0\"")));
        for (const char* const name : {"/report.html", "/summary.md", "/annotations.txt"})
            EXPECT_THAT(text(folder + name), AnyOf(IsEmpty(), HasSubstr("not finished"))) << name;
        EXPECT_THAT(text(folder + "/report.json"), Not(HasSubstr("{\n  \"as_expected\": true")));
    }

    /// Sends the signal once the output has the text.
    Finished stopped(const std::string& line, int signal, const std::string& after) const {
        return run_program({.arguments = arguments_of("redeliver " + line),
                            .folder = path(""),
                            .signal = signal,
                            .signal_after = after});
    }

    /// Runs a command that can create files, but cannot write a byte to them.
    Finished on_full_disk(const std::string& line) const {
        ::rlimit before{};
        ::getrlimit(RLIMIT_FSIZE, &before);
        const ::rlimit nothing{.rlim_cur = 0, .rlim_max = before.rlim_max};
        const auto handler = std::signal(SIGXFSZ, SIG_IGN);
        ::setrlimit(RLIMIT_FSIZE, &nothing);
        Finished finished = command(line);
        ::setrlimit(RLIMIT_FSIZE, &before);
        std::signal(SIGXFSZ, handler);
        return finished;
    }

    /// The first story ends at once, and the second one never.
    std::string endless_run() const {
        std::string story = charge_story("endless");
        write("endless.json", story.replace(story.rfind('2'), 1, "1000000000"));
        return "run stories/good.json endless.json --jobs 1 --out found";
    }

    static constexpr const char* broken_run =
        "run ack-after-work --set worker.acknowledge=before_work --seeds 1 --explain-seconds 1";
};

TEST_F(OutputFolders, AreUnfinishedAfterAUsageError) {
    for (const std::string failing :
         {"run bad.json --out found", "bad.json --out=found", "stories --seeds none --out found",
          "run stories --no-such-option --out found", "merge stories --out found"}) {
        SCOPED_TRACE(failing);
        ASSERT_EQ(command("run stories --out found").exit_code, 0);
        EXPECT_EQ(command(failing).exit_code, 64);
        expect_unfinished("found");
    }
    EXPECT_EQ(command("test --no-such-option --out new").exit_code, 64);
    expect_unfinished("new");
}

TEST_F(OutputFolders, AreUnfinishedAfterASignal) {
    for (const int signal : {SIGINT, SIGTERM, SIGKILL}) {
        SCOPED_TRACE(signal);
        ASSERT_EQ(command("run stories --out found").exit_code, 0);
        const Finished finished = stopped(endless_run(), signal, "\ngood ");
        EXPECT_THAT(finished.out, Not(HasSubstr("all as expected")));
        expect_unfinished("found");
    }
}

TEST_F(OutputFolders, AreUnfinishedAfterAKilledExploration) {
    ASSERT_EQ(command("explore stories --only crash --out found").exit_code, 0);
    std::string story = charge_story("long");
    write("stories/long.json", story.replace(story.rfind('1'), 1, "300"));
    stopped("explore stories --only crash --faults 2 --jobs 1 --out found", SIGKILL, "good ");
    expect_unfinished("found");
    EXPECT_THAT(files_in("found"), ElementsAre("junit.xml", "report.html"));
}

TEST_F(OutputFolders, KeepTheReportsOfAnotherRunInASubfolder) {
    command("explore stories --only crash --out found");
    command("explore stories/good.json --only crash --out found/other");
    const auto other = contents_of("found/other");
    command("explore bad.json --out found");
    EXPECT_THAT(files_in("found/good"), IsEmpty());
    EXPECT_EQ(contents_of("found/other"), other);
}

TEST_F(OutputFolders, KeepTheCaseOfATrialAfterAnError) {
    command("report stories/good.json --format html,junit,summary,annotations --out page");
    const std::string saved = text("page/case.json");
    command("report stories/good.json --no-such-option --out page");
    expect_unfinished("page");
    EXPECT_EQ(text("page/case.json"), saved);
}

TEST_F(OutputFolders, OfATestAreFoundWithoutTheOption) {
    write("worker.json", R"({"out": "mine", "no_such_key": 1})");
    for (const auto& [folder, failing] : {std::pair{"out", "test bad.json"},
                                          {"out", "merge stories"},
                                          {"mine", "test --workers 2 worker.json"},
                                          {"out/shard-1-of-2", "test bad.json --shard 1/2"}}) {
        SCOPED_TRACE(failing);
        // A worker that exits at once cannot be tested, and the new reports say so.
        command("test --out " + std::string(folder) + " -- /bin/false");
        ASSERT_THAT(text(std::string(folder) + "/junit.xml"), HasSubstr("inconclusive"));
        command(failing);
        expect_unfinished(folder);
    }
}

TEST_F(OutputFolders, StayAsTheyAreIfTheCommandWouldNotReplaceTheirReports) {
    command("run stories --out out");
    const auto before = contents_of("out");
    for (const char* const line :
         {"run bad.json", "review", "review --out out", "review nowhere --out out",
          "review --no-such-option --out out", "merge stories", "test bad.json",
          "run --out out --help", "test --case bad.json --out out", "sweep bad.json --out out"}) {
        command(line);
        EXPECT_EQ(contents_of("out"), before) << line;
    }
}

TEST_F(OutputFolders, AreNotCreatedByAMistakeThatNamesNone) {
    const auto before = files();
    for (const char* const line :
         {"test bad.json", "run --out --seeds --no-such-option", "merge none --out found"})
        EXPECT_EQ(command(line).exit_code, 64) << line;
    EXPECT_EQ(files(), before);
}

TEST_F(OutputFolders, KeepTheFilesOfOtherTools) {
    const std::string run = "run stories";
    const std::string sweep = "sweep tiny --vary worker.batch=1,2 --seeds 1";
    const std::string report = "report tiny --format mermaid,csv";
    struct Row {
        std::string line;
        std::string name;
        std::string content;
    };
    for (const auto& [line, name, content] : std::vector<Row>{
             {run, "junit.xml", "<testsuites>\n  <testsuite name=\"pytest\"/>\n</testsuites>\n"},
             {run, "report.html", "<!doctype html>\n<title>redeliver</title>\n"},
             {run, "report.json", "{\n  \"outcome\": \"passed\"\n}\n"},
             {run, "annotations.txt", "::error title=lint::too long\n"},
             {"test /bin/false.json", "summary.md", "## redeliver notes\n"},
             {"explore stories --only crash", "report.html", "my page"},
             {run + " --shard 1/2", "shard-1-of-2.journal", "my diary"},
             {sweep, "sweep.csv", "seeds,harvest\n"},
             {sweep, "lag.svg", "<svg xmlns=\"http://www.w3.org/2000/svg\"/>"},
             {report, "sequence.mmd", "sequenceDiagram\n    A->>B: hello\n"},
             {report, "case.json", "{}"},
             {"course", "index.html", "<!doctype html>\n<title>My class</title>\n"}}) {
        SCOPED_TRACE(line);
        SCOPED_TRACE(name);
        remove_all(path("found"));
        write("found/" + name, content);
        EXPECT_EQ(command(line + " --out found").exit_code, 64);
        EXPECT_THAT(contents_of("found"), ElementsAre(std::pair{name, content}));
    }
    EXPECT_THAT(command(std::string("explain ack-after-work --out wrong.json")).err,
                HasSubstr("redeliver did not write wrong.json"));
}

TEST_F(OutputFolders, KeepAFileInThePlaceOfACase) {
    write("found/ack-after-work/1/case.json", "mine");
    const Finished finished = command(std::string(broken_run) + " --out found");
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.err, HasSubstr("did not write found/ack-after-work/1/case.json"));
    EXPECT_EQ(text("found/ack-after-work/1/case.json"), "mine");
}

/// A file that is not recognised would make the next run in its folder fail.
TEST_F(OutputFolders, HaveOnlyFilesThatAreRecognisedAsOurs) {
    for (const std::string& line : std::vector<std::string>{
             std::string(broken_run) + " --out all/run",
             "explore wrong.json --only crash --out all/explore",
             "explore stories --only crash --out all/suite",
             "sweep tiny --vary worker.batch=1,2 --seeds 1 --out all/sweep",
             "explain all/run/ack-after-work/1/case.json --no-hints --out all/small.case",
             "report tiny --out all/report --format html,json,mermaid,perfetto,shiviz,csv,ascii",
             "report tiny --out all/ci --format junit,summary,annotations",
             "run bad.json --out all/unfinished"}) {
        const std::size_t before = files().size();
        command(line);
        EXPECT_GT(files().size(), before) << line;
    }
    for (const std::string& name : files_in("all"))
        // A repaired story is for the user to edit.
        EXPECT_TRUE(name.contains("repaired") || is_own_file(path("all/" + name))) << name;
}

TEST_F(OutputFolders, FollowTheUmask) {
    for (const ::mode_t mask : {0077U, 0002U}) {
        const ::mode_t before = ::umask(mask);
        command("run stories --out found");
        command("run stories --shard 1/1 --out found");
        ::umask(before);
        ASSERT_THAT(files_in("found"),
                    AllOf(Contains("junit.xml"), Contains("shard-1-of-1.journal")));
        for (const std::string& name : files_in("found"))
            EXPECT_EQ(status(path("found/" + name)).permissions(),
                      static_cast<std::filesystem::perms>(0666U & ~mask))
                << name;
        remove_all(path("found"));
    }
}

TEST_F(OutputFolders, ServeOneCommandAtATime) {
    command("run stories --out found");
    const auto before = contents_of("found");
    {
        const tester::Descriptor running(::open(path("found").c_str(), O_RDONLY | O_CLOEXEC));
        ASSERT_EQ(::flock(running.get(), LOCK_EX), 0);
        for (const std::string line : {"run stories --out found", "explore stories --out found",
                                       "course --out found", "test --out found -- /bin/false"}) {
            const Finished refused = command(line);
            EXPECT_EQ(refused.exit_code, 64) << line;
            EXPECT_THAT(refused.err, HasSubstr("another redeliver command is writing to found"));
        }
        EXPECT_THAT(command("run --seeds none --out found").err, HasSubstr("--seeds"));
        EXPECT_EQ(contents_of("found"), before);
        EXPECT_EQ(command("run stories --shard 1/2 --out found").exit_code, 0);
        EXPECT_THAT(command("test --shard 1/2 --out found -- /bin/false").err,
                    Not(HasSubstr("another redeliver command")));
    }
    EXPECT_EQ(command("run stories --out found").exit_code, 0);
}

TEST_F(OutputFolders, HaveAnUnfinishedJournalAfterAUsageError) {
    const std::string first = "run stories --seeds 100 --shard 1/2 --out shards";
    command(first);
    command("run stories --seeds 100 --shard 2/2 --out shards");
    EXPECT_THAT(command("merge shards").err,
                ContainsRegex("shard 1/2 started at 2[-0-9]+ [:0-9]+ UTC\n.*shard 2/2 started"));
    const std::string journal = text("shards/shard-1-of-2.journal");
    for (const char* const failing : {"run stories --seds 100", "run bad.json", "run wrong.json"}) {
        EXPECT_EQ(command(failing + std::string(" --shard 1/2 --out shards")).exit_code, 64);
        const Finished merged = command("merge shards");
        EXPECT_EQ(merged.exit_code, 64) << failing;
        EXPECT_THAT(merged.err, HasSubstr("unfinished or damaged shards: 1/2;"));
        // The trials have stayed, so the shard adds nothing but its last line.
        EXPECT_EQ(command(first).exit_code, 0);
        EXPECT_EQ(text("shards/shard-1-of-2.journal"), journal);
        EXPECT_EQ(command("merge shards").exit_code, 0);
    }
}

TEST_F(OutputFolders, OnAFullDiskHideNoViolationAndKeepNoGreenReport) {
    for (const auto& [line, code] : {std::pair{broken_run, 1},
                                     {"explore wrong.json --only crash", 1},
                                     {"run stories", 70},
                                     {"explore stories --only crash", 70}}) {
        command("explore stories/good.json --only crash --out found");
        const Finished finished = on_full_disk(std::string(line) + " --out found");
        EXPECT_EQ(finished.exit_code, code) << line;
        EXPECT_THAT(finished.err, HasSubstr("cannot write"));
        EXPECT_THAT(files_in("found"), IsEmpty()) << line;
    }
    EXPECT_EQ(
        run_program({.arguments = arguments_of(std::string("redeliver ") + broken_run + " --json"),
                     .output = StandardOutput::full_disk,
                     .folder = path("")})
            .exit_code,
        1);
}

TEST_F(OutputFolders, LoseOnlyTheAttachmentsThatRedeliverWrote) {
    write("logs/worker-1.log", "mine");
    write("logs/changed-files/notes.txt", "mine");
    const auto paths = write_attachments(
        path("logs"), {{"worker-1.log", "a"}, {"worker-2.log", "b"}, {"changed-files/a/b", "c"}});
    EXPECT_EQ(paths.at("worker-1.log"), path("logs/worker-1.2.log"));
    write("logs/worker-2.log", "b, with my notes");
    remove_attachments(path("logs"));
    EXPECT_THAT(files_in("logs"),
                ElementsAre("changed-files/notes.txt", "worker-1.log", "worker-2.log"));
    EXPECT_FALSE(exists(path("logs/changed-files/a")));
}

TEST_F(OutputFolders, LoseTheLogsOfAFindingOfAnEarlierRelease) {
    command("report tiny --out finding");
    for (const char* const name : {"worker-1.log", "publish.log", "changed-files/a", "notes.log"})
        write(std::string("finding/") + name, "text");
    remove_attachments(path("finding"));
    EXPECT_THAT(files_in("finding"),
                ElementsAre("case.json", "notes.log", "report.html", "trace.jsonl"));
}

}  // namespace output_folder_test
}  // namespace redeliver::cli
