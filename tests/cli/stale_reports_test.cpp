// A command that ends without a verdict must not leave an earlier verdict in its output folder.

#include <gmock/gmock.h>

#include "tests/cli/story_folder.h"

namespace redeliver::cli {
namespace stale_reports_test {

using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class FailedStart : public StoryFolder {
protected:
    void SetUp() override {
        write("stories/good.json", charge_story("good"));
        write("bad.json", "{");
    }

    std::vector<std::string> files_in(const std::string& folder) const {
        std::vector<std::string> names;
        for (const std::string& file : files())
            if (file.starts_with(folder + "/")) names.push_back(file.substr(folder.size() + 1));
        return names;
    }
};

TEST_F(FailedStart, RemovesTheReportsOfARun) {
    for (const char* const failing :
         {"run bad.json --out found", "bad.json --out=found", "stories --seeds none --out found",
          "run stories --no-such-option --out found", "merge stories --out found",
          "bench --no-such-option --out found", "test bad.json --out found",
          "review nowhere --out found"}) {
        ASSERT_EQ(command("run stories --out found").exit_code, 0);
        const Finished failed = command(failing);
        EXPECT_EQ(failed.exit_code, 64) << failing;
        EXPECT_THAT(failed.err, HasSubstr("removed the reports of an earlier run from found)\n"));
        EXPECT_THAT(files_in("found"), IsEmpty()) << failing;
    }
}

TEST_F(FailedStart, RemovesThePagesOfAnExploredSuiteButNotThoseOfAnotherRun) {
    command("explore stories --only crash --out found");
    command("explore stories/good.json --only crash --out found/other");
    command("explore bad.json --out found");
    EXPECT_THAT(files_in("found"),
                ElementsAre("other/junit.xml", "other/report.html", "other/report.json"));
    command("explore bad.json --out found/other");
    EXPECT_THAT(files_in("found"), IsEmpty());
}

TEST_F(FailedStart, RemovesTheReportsOfATrialAndKeepsItsCase) {
    command("report stories/good.json --format html,junit,summary,annotations --out page");
    command("report bad.json --out page");
    EXPECT_THAT(files_in("page"), ElementsAre("case.json", "trace.jsonl"));
}

TEST_F(FailedStart, RemovesTheReportsOfAWorkerTestFromItsDefaultFolder) {
    write("worker.json", R"({"out": "mine", "no_such_key": 1})");
    for (const auto& [folder, failing] : {std::pair{"out", "test bad.json"},
                                          {"out", "merge stories"},
                                          {"mine", "test --workers 2 worker.json"},
                                          {"mine", "review mine"},
                                          {"out/shard-1-of-2", "test bad.json --shard 1/2"}}) {
        // A worker that exits at once cannot be tested, and the new reports say so.
        command("test --out " + std::string(folder) + " -- /bin/false");
        ASSERT_THAT(files_in(folder), AllOf(Contains("junit.xml"), Contains("report.html")));
        command(failing);
        for (const char* const name : {"junit.xml", "report.html", "summary.md", "annotations.txt"})
            EXPECT_FALSE(exists(path(folder) / name)) << failing << " leaves " << name;
    }
}

TEST_F(FailedStart, KeepsReportsThatTheCommandWouldNotHaveReplaced) {
    command("run stories --out out");
    const std::vector<std::string> reports = files_in("out");
    for (const char* const line :
         {"run bad.json", "review", "merge stories", "test bad.json", "run --out out --help",
          "test --case bad.json --out out", "sweep bad.json --out out"}) {
        command(line);
        EXPECT_EQ(files_in("out"), reports) << line;
    }
}

TEST_F(FailedStart, KeepsTheFilesOfOtherTools) {
    write("found/junit.xml",
          "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
          "  <testsuite name=\"pytest\"/>\n</testsuites>\n");
    write("found/report.html", "<!doctype html>\n<title>redeliver</title>\n");
    write("found/report.json", "{\n  \"outcome\": \"passed\"\n}\n");
    write("found/summary.md", "## Notes on redeliver\n");
    write("found/annotations.txt", "::error title=lint::too long\n");
    EXPECT_EQ(command("run bad.json --out found").exit_code, 64);
    EXPECT_EQ(files_in("found").size(), 5U);
}

}  // namespace stale_reports_test
}  // namespace redeliver::cli
