// Which changes are offered and saved, in which order, and what is said about the others.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace offered_fixes_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string unwrapped(const std::string& text) {
    return std::regex_replace(text, std::regex("\\s+"), " ");
}

Json changes_of(std::vector<std::string> words) {
    words.insert(words.begin(), "explain");
    words.emplace_back("--json");
    return Json::parse(run_among_pipelines(std::move(words)).out)["variations"];
}

TEST(OfferedFixes, AChangeThatIgnoresLaterMessagesIsRejected) {
    const Json changes = changes_of({"dropped-refresh.json"});
    EXPECT_THAT(changes["passing"], IsEmpty());
    EXPECT_THAT(changes["partial"].dump(), HasSubstr("do 'unmark queued' first"));
    EXPECT_THAT(changes["rejected"].dump(), HasSubstr("it drops healthy work"));
    EXPECT_THAT(changes.dump(), Not(HasSubstr("only from new")));
}

TEST(OfferedFixes, AChangeThatSkipsOnlyOneOfTwoUpdatesIsRejectedToo) {
    const Json changes = changes_of(
        {"dropped-refresh.json", "--set",
         R"(handlers.api.steps=["publish refresh",{"update":"projects","to":"stale"},"reply"])",
         "--set", R"(handlers.job.steps=[{"update":"projects","to":"fresh"},"ack"])"});
    EXPECT_THAT(changes["passing"].dump() + changes["partial"].dump(),
                Not(HasSubstr("only from new")));
}

TEST(OfferedFixes, AFixMaySkipAStaleWriteOrOneThatOversells) {
    EXPECT_THAT(changes_of({"old-webhook-overwrites"})["passing"].dump(),
                HasSubstr("only if the message is newer"));
    const Json oversold = changes_of(
        {"charge-then-stock.json", "--set", R"(handlers.pay.steps=["publish paid","ack"])"});
    EXPECT_THAT(oversold["passing"].dump(), HasSubstr("only if there is enough"));
    EXPECT_THAT(oversold["rejected"], IsEmpty());
}

TEST(OfferedFixes, EveryCommandSaysWhyThereIsNone) {
    for (const char* const command : {"run", "explain", "explore"}) {
        const std::string out = run_among_pipelines({command, "charge-then-stock.json"}).out;
        EXPECT_THAT(unwrapped(out),
                    ContainsRegex("no fix [0-9]+ changes tried.* rejected [^;]*by skipping a "
                                  "step; but it drops healthy work: a message then has its "
                                  "call to card"))
            << command;
        EXPECT_THAT(out, Not(HasSubstr("at least 1"))) << "no step to copy";
    }
}

TEST(OfferedFixes, ASmallerOneThatOnlyHidesTheMistakeDoesNotComeFirst) {
    const TemporaryFolder folder;
    const std::string story = folder.write("story.json", R"({"name": "swallow", "story": "It acks.",
        "system": {"worker": {"on_failure": "acknowledge"}, "republisher": {"republish": "never"}},
        "workload": {"flaky": 2}, "seeds": 3})");
    EXPECT_THAT(run_program({.arguments = {"run", story}, .folder = folder.path()}).out,
                HasSubstr("passes      set worker.on_failure=leave_pending and"));
}

TEST(OfferedFixes, TheSmallestComesFirstAndUndoesTheUsersSetting) {
    const TemporaryFolder folder;
    const auto out_of = [&](const char* command) {
        return unwrapped(run_program({.arguments = {command, "four-promises", "--set",
                                                    "database.unique_reply=absent"},
                                      .folder = folder.path()})
                             .out);
    };
    EXPECT_THAT(out_of("run"), HasSubstr("passes --set database.unique_reply=present"));
    EXPECT_THAT(out_of("explain"),
                AllOf(HasSubstr("holds passes --set database.unique_reply=present"),
                      HasSubstr("of which 100 broke the promise without the change: answered twice "
                                "100 → 0"),
                      Not(HasSubstr("alone is not enough")), Not(HasSubstr("lost 0")),
                      Not(HasSubstr("longest wait"))));
}

class RepairedFiles : public testing::Test {
protected:
    RepairedFiles() { folder.write("pay.json", story); }

    /// With `honours_keys` false, no repair is proven.
    std::string explore(const std::string& file, const std::string& honours_keys) const {
        return run_program({.arguments = {"explore", file, "--only", "crash", "--out", "out",
                                          "--set", "services.card.honours_keys=" + honours_keys},
                            .folder = folder.path()})
            .out;
    }
    std::string text_of(const std::string& file) const {
        std::ostringstream text;
        text << std::ifstream(folder.path() / file).rdbuf();
        return text.str();
    }
    bool is_saved() const { return exists(folder.path() / repaired); }

    static constexpr const char* story = R"({"name": "pay", "story": "A charge has no key.",
        "system": {"kind": "pipeline", "broker": "sqs", "queues": {"jobs": {}},
            "services": {"card": {}},
            "handlers": {"pay": {"on": "jobs", "steps": ["call card", "ack"]}},
            "promises": {"card": "exactly_once"}},
        "workload": {"runs": 1}, "seeds": 2})";
    const std::string repaired = "out/pay/repaired.json";
    const TemporaryFolder folder;
};

TEST_F(RepairedFiles, AnEarlierOneIsRemovedWhenThereIsNoFix) {
    explore("pay.json", "true");
    ASSERT_TRUE(is_saved());
    EXPECT_THAT(explore("pay.json", "false"), HasSubstr("no fix"));
    EXPECT_FALSE(is_saved());
}

TEST_F(RepairedFiles, AnEditedOneStays) {
    explore("pay.json", "true");
    folder.write(repaired, text_of(repaired) + "// my own edit\n");
    explore("pay.json", "false");
    EXPECT_THAT(text_of(repaired), HasSubstr("my own edit"));
}

TEST_F(RepairedFiles, TheOneThatIsBeingCheckedStays) {
    explore("pay.json", "true");
    EXPECT_THAT(explore(repaired, "false"), HasSubstr("no fix"));
    EXPECT_TRUE(is_saved());
}

TEST_F(RepairedFiles, AChangeThatOnlyHelpsIsNotSaved) {
    const std::string out = (folder.path() / "out").string();
    EXPECT_THAT(
        run_among_pipelines({"explore", "dropped-refresh.json", "--only", "crash", "--out", out})
            .out,
        HasSubstr("helps"));
    EXPECT_THAT(folder.files(), testing::Each(Not(HasSubstr("repaired"))));
    EXPECT_THAT(text_of("out/dropped-refresh/projects_ends_as/report.html"),
                HasSubstr("; but it drops healthy work"));
}

}  // namespace offered_fixes_test
}  // namespace redeliver::cli
