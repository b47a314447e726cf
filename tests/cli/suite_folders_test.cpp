// Which files of a folder `run` and `explore` take as its stories.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "tests/cli/story_folder.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace suite_folders_test {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::Contains;
using testing::ContainsRegex;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class SuiteFolders : public StoryFolder {
protected:
    void SetUp() override { write("stories/good.json", charge_story("good")); }

    std::vector<std::string> names_in(const std::string& folders) const {
        const Finished run = command("run --json " + folders);
        EXPECT_EQ(run.exit_code, 0) << run.err;
        const auto document = nlohmann::json::parse(run.out);
        std::vector<std::string> names;
        for (const auto& story : document["stories"]) names.push_back(story["name"]);
        return names;
    }
};

TEST_F(SuiteFolders, FailWithAStoryInASubfolderOrAJsoncFile) {
    copy(house::source_root() / "tests/cli/suites/with-subfolder", path("shop"),
         fs::copy_options::recursive);
    const Finished explore = command("explore shop --only crash");
    EXPECT_EQ(explore.exit_code, 1);
    EXPECT_THAT(explore.out, AllOf(ContainsRegex("\ncommented +FAIL"),
                                   ContainsRegex("\ncharge +FAIL"), HasSubstr("3 stories")));
    EXPECT_THAT(names_in("shop"), ElementsAre("good", "commented", "charge"));
}

TEST_F(SuiteFolders, AJsoncFileCanBeNamedWithoutAFolder) {
    write("mine.jsonc", charge_story("mine"));
    EXPECT_EQ(command("mine.jsonc").exit_code, 0);
}

TEST_F(SuiteFolders, IgnoreHiddenFoldersAndDependencies) {
    for (const char* const file : {".git/a.json", "a/.b.json", "web/node_modules/a/b.json"})
        write(std::string("stories/") + file, charge_story("ignored"));
    EXPECT_THAT(names_in("stories"), ElementsAre("good"));
    EXPECT_EQ(command("run stories").err, "");
}

TEST_F(SuiteFolders, NameUnrelatedJsonAndGoOn) {
    write("stories/web/package.json", R"({"name": "web", "version": "1.0.0", "system": {},
                                          "scripts": {}, "private": true})");
    write("stories/web/list.json", "[1, 2]");
    write("stories/web/empty.json", "");
    write("stories/tsconfig.jsonc", R"({"compilerOptions": {}})");
    write("stories/course/a.json", R"({"lesson": 2, "name": "a", "story": "standard"})");
    EXPECT_THAT(names_in("stories"), ElementsAre("good"));
    EXPECT_THAT(command("run stories").err,
                AllOf(HasSubstr("skipped stories/web/package.json (not a story)"),
                      HasSubstr("skipped stories/web/empty.json (not valid JSON)"),
                      HasSubstr("skipped stories/tsconfig.jsonc (not a story)")));
}

TEST_F(SuiteFolders, RefuseAMalformedStoryInASubfolder) {
    for (const char* const malformed :
         {R"({"name": "a", "story": "Cut off.", "system": {)",
          R"({"name": "a", "story": "An unknown key.", "sistem": {}})",
          R"({"name": "a", "stroy": "A misspelt key.", "system": {}})",
          R"({"system": {}, "workload": {"runs": 1}})"}) {
        write("stories/deep/er/bad.json", malformed);
        const Finished run = command("run stories");
        EXPECT_EQ(run.exit_code, 64) << malformed;
        EXPECT_THAT(run.err, HasSubstr("stories/deep/er/bad.json:"));
    }
}

TEST_F(SuiteFolders, IgnoreWhatEarlierCommandsWroteIntoThem) {
    write("twice.json", charge_story("twice", "fresh"));
    command("explore twice.json --only crash --out stories/out");
    command("explain stories/out/twice/card_exactly_once/case.json --out stories/out/small.json");
    command("report twice.json --format json,perfetto --out stories/page");
    command("run stories --out stories");
    ASSERT_THAT(files(), Contains("stories/out/twice/repaired.json"));
    for (const char* const fix : {"twice/repaired-2", "twice-2/repaired", "small-repaired"})
        write("stories/out/" + std::string(fix) + ".json", charge_story("twice"));

    EXPECT_THAT(names_in("stories"), ElementsAre("good"));
    EXPECT_EQ(command("run stories").err,
              "redeliver: skipped stories/out/small.json (a case; name it to run it)\n");
}

TEST_F(SuiteFolders, RunAUsersStoryThatIsNamedLikeAnOutputFile) {
    write("stories/jobs/repaired.json", charge_story("a"));
    write("stories/jobs/report.json", charge_story("b"));
    write("stories/jobs/x-repaired.json", charge_story("c"));
    EXPECT_THAT(names_in("stories"), ElementsAre("good", "a", "b", "c"));
}

TEST_F(SuiteFolders, FollowLinksButRunNoFileTwice) {
    write("stories/z/inner.json", charge_story("inner"));
    write("common/linked.json", charge_story("linked"));
    write("neighbour/other.json", charge_story("other"));
    fs::create_directory_symlink("z", path("stories/alias"));
    fs::create_directory_symlink("..", path("stories/z/loop"));
    fs::create_directory_symlink("..", path("stories/above"));
    fs::create_directory_symlink("../common", path("stories/common"));
    fs::create_symlink("self.json", path("stories/z/self.json"));
    EXPECT_THAT(names_in("stories"), ElementsAre("good", "linked", "inner"));
    EXPECT_THAT(names_in("stories stories/z/inner.json"), ElementsAre("good", "inner", "linked"));
}

TEST_F(SuiteFolders, KeepStoriesOfOneNameApart) {
    write("stories/a/good.json", charge_story("good"));
    for (const std::string name : {"run", "explore"}) {
        const std::string options = name == "run" ? "" : " --only crash";
        const Finished whole = command(fmt::format("{} stories --out found{}", name, options));
        EXPECT_THAT(whole.out, AllOf(HasSubstr("\ngood-2 "), HasSubstr("from stories/good.json\n"),
                                     HasSubstr("from stories/a/good.json\n")));
        const std::string junit = text("found/junit.xml");
        EXPECT_THAT(junit, AllOf(HasSubstr("<testsuite name=\"good\""),
                                 HasSubstr("<testsuite name=\"good-2\"")));
        EXPECT_THAT(text("found/report.html"), HasSubstr("-good-2\""));
        EXPECT_THAT(text("found/report.json"), Not(HasSubstr("\"good-2\"")));

        for (const char* const shard : {"1/2", "2/2"})
            command(
                fmt::format("{0} stories --out stories/{0} --shard {1}{2}", name, shard, options));
        EXPECT_EQ(command("merge stories/" + name + " --out merged").exit_code, 0);
        EXPECT_EQ(text("merged/junit.xml"), junit);
    }
}

}  // namespace suite_folders_test
}  // namespace redeliver::cli
