// `redeliver lesson`, `redeliver course` and `explore --by-step`. Pages are tested in tests/page.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace lesson_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class Lessons : public testing::Test {
protected:
    Finished run(const std::vector<std::string>& arguments) const {
        return run_program({.arguments = arguments, .folder = folder_.path()});
    }

    std::string text(const std::string& file) const {
        std::ifstream in(folder_.path() / file, std::ios::binary);
        return {std::istreambuf_iterator<char>(in), {}};
    }

    Json data_of(const std::string& page) const {
        const std::string html = text(page);
        const auto begin = html.find('>', html.find("id=\"course-data\"")) + 1;
        return Json::parse(html.substr(begin, html.find("</script>", begin) - begin));
    }

    /// Writes the lesson ack-first with these changes into the folder `mine`.
    void write_lesson(const Json& changes) const { write_changed("02-ack-first.json", changes); }

    void write_changed(const std::string& file, const Json& changes) const {
        if (text("all/course.json").empty()) run({"course", "--copy-lessons", "all"});
        Json lesson = Json::parse(text("all/" + file), nullptr, true, true);
        lesson.merge_patch(changes);
        std::filesystem::create_directories(folder_.path() / "mine");
        folder_.write("mine/lesson.json", lesson.dump());
    }

    const TemporaryFolder& folder() const { return folder_; }

private:
    TemporaryFolder folder_;
};

TEST_F(Lessons, AllAreTrueAndTheirCommandsGiveTheSameCount) {
    const Finished course = run({"course", "--out", "site"});
    ASSERT_EQ(course.exit_code, 0) << course.err;
    const Json lessons = data_of("site/index.html")["course"]["lessons"];
    EXPECT_GE(lessons.size(), 23U);
    for (const Json& each : lessons) {
        const Json data = data_of("site/" + each["file"].get<std::string>());
        EXPECT_LT(text("site/" + each["file"].get<std::string>()).size(), 5'000'000U);
        EXPECT_TRUE(data["kills"]["choices"].contains(data["forms"][0]["trial"].dump()))
            << each["name"];
        // Two messages would be no backlog, and could not meet every safeguard.
        const bool needs_more = each["name"] == "backlog" || each["name"] == "four-promises";
        EXPECT_LE(data["trials"][0]["messages"], needs_more ? 12 : 2) << each["name"];
        for (const Json& trial : data["trials"]) {
            const Json& steps = trial["trace"]["steps"];
            // The trace of a very long trial is cut short, and then has no frame for the harm.
            EXPECT_EQ(steps.back()["kind"], "Concluded") << each["name"];
            const auto effects = std::ranges::count_if(
                steps, [](const Json& step) { return step.value("meaning", "") == "effect"; });
            EXPECT_GE(effects, 2 * trial["twice"].get<int>()) << each["name"];
        }
        std::vector<std::string> arguments = arguments_of(data["proof"]["command"]);
        arguments.emplace_back("--json");
        const Finished proof = run(arguments);
        ASSERT_EQ(proof.exit_code, 0) << each["name"] << proof.err;
        EXPECT_EQ(Json::parse(proof.out)["scope"]["singles_tried"], data["proof"]["faults"])
            << each["name"];
    }
}

TEST_F(Lessons, EachPartFitsOnOneScreen) {
    std::istringstream list(run({"lesson"}).out);
    int count = 0;
    for (std::string line; std::getline(list, line) && line != "Labs";) {
        std::string name;
        if (!line.starts_with("  ") || !(std::istringstream(line) >> name)) continue;
        ++count;
        const Finished lesson = run({"lesson", name});
        ASSERT_EQ(lesson.exit_code, 0) << lesson.err;
        EXPECT_THAT(lesson.out, Not(HasSubstr("terminal."))) << name;
        std::size_t begin = 0;
        for (const char* const next : {"(2/4)", "(3/4)", "(4/4)", "no such text"}) {
            const std::string part = lesson.out.substr(begin, lesson.out.find(next) - begin);
            EXPECT_LE(std::ranges::count(part, '\n'), 24) << name << " before " << next;
            begin = lesson.out.find(next);
        }
    }
    EXPECT_GE(count, 24);
}

TEST_F(Lessons, NameTheHarmAndThePromisesInEverydayWords) {
    EXPECT_THAT(run({"lesson", "saga"}).out,
                AllOf(HasSubstr("The trip of message-1 was called off, but its room stays booked."),
                      HasSubstr("Every trip is completed or called off."),
                      Not(HasSubstr("A message has a row in"))));
}

TEST_F(Lessons, AckLastSaysWhichSafeguardsOfAckFirstItRemoves) {
    const std::string out = run({"lesson", "ack-last"}).out;
    std::istringstream words(out.substr(0, out.find("How many replies")));
    std::string question;
    for (std::string word; words >> word;) question += word + " ";
    EXPECT_THAT(question, AllOf(HasSubstr("does not skip a run that is done"),
                                HasSubstr("replies have no unique key")));
}

TEST_F(Lessons, MarkTheLinesThatChangedSinceTheLessonBefore) {
    EXPECT_THAT(run({"lesson", "ack-last"}).out,
                AllOf(HasSubstr("- skip if done\n"), HasSubstr("- store reply (unique key)\n"),
                      HasSubstr("+ store reply\n"), HasSubstr("    work()\n"),
                      HasSubstr("since lesson 2")));
    EXPECT_THAT(run({"lesson", "publish-first"}).out,
                AllOf(HasSubstr("gateway:\n    XADD\n    INSERT run\n"), Not(HasSubstr("since"))));
}

TEST_F(Lessons, CountTheCopiesOfADeadLetter) {
    EXPECT_THAT(run({"lesson", "dead-letter"}).out,
                AllOf(HasSubstr("if delivery ≥ 3 fails"), ContainsRegex("copy only +3 times")));
}

TEST_F(Lessons, OfferKillsOnlyForTheFirstSettingIfAllWouldBeTooLarge) {
    write_changed("29-backlog.json", Json::object());
    ASSERT_EQ(run({"course", "--lessons", "mine", "--out", "site"}).exit_code, 0);
    const Json data = data_of("site/backlog.html");
    EXPECT_TRUE(data["kills"]["choices"].contains(data["forms"][0]["trial"].dump()));
    EXPECT_FALSE(data["kills"]["choices"].contains(data["forms"][1]["trial"].dump()));
}

TEST_F(Lessons, AChallengeThatIsAlreadyWonOrCannotBeWonIsNotShown) {
    const auto expect_refusal = [&](const std::string& file, const Json& changes, int exit_code,
                                    const std::string& reason) {
        write_changed(file, changes);
        const Finished course = run({"course", "--lessons", "mine", "--out", "site"});
        EXPECT_EQ(course.exit_code, exit_code) << changes;
        EXPECT_THAT(course.err, HasSubstr(reason));
        EXPECT_THAT(text("site/index.html"), "");
    };
    const std::string by_kill = "challenge-1-lose-a-message.json";
    const std::string by_proof = "challenge-4-survive-every-crash.json";
    const Json rescued =
        Json::array({"workload={\"runs\":1}", "faults.pinned=[]", "republisher.republish=by_age"});
    expect_refusal(by_kill, {{"set", rescued}}, 1, "no kill breaks the promise");
    expect_refusal(by_kill, {{"story", "ack-before-work"}, {"set", nullptr}}, 1,
                   "breaks without the student's crash");
    expect_refusal(by_proof, {{"break", {{"switches", nullptr}}}}, 1, "none of its designs");
    expect_refusal(by_proof, {{"story", "crash-before-xack"}, {"set", rescued}}, 1,
                   "already survives");
    expect_refusal(by_proof, {{"goal", {{"survives", "wroker"}}}}, 1, "starts with 'wroker'");
    expect_refusal(by_kill, {{"goal", {{"survives", "worker"}}}}, 64, "found both");
    expect_refusal(by_kill, {{"goal", {{"breaks", "other"}}}}, 64, "/goal/breaks");
    EXPECT_THAT(run({"lesson", "charge-twice"}).err, HasSubstr("is a challenge"));
}

TEST_F(Lessons, ListARetriedStepOnceIfItsCrashesEndAlike) {
    const std::string out = run({"lesson", "dead-letter"}).out;
    const std::size_t first = out.find("crash after SELECT run");
    ASSERT_NE(first, std::string::npos);
    EXPECT_THAT(out.substr(first + 1),
                AllOf(Not(HasSubstr("crash after SELECT run")), HasSubstr("after XADD dead")));
}

TEST_F(Lessons, ShowASendThatNoConsumerCanRead) {
    EXPECT_THAT(run({"lesson", "two-writes"}).out, ContainsRegex("checkout +Produce +order-1"));
}

TEST_F(Lessons, OneThatItsTrialsContradictIsNotShown) {
    const auto expect_refusal = [&](const char* changes, const std::string& reason) {
        write_lesson(Json::parse(changes));
        const Finished course = run({"course", "--lessons", "mine", "--out", "site"});
        EXPECT_EQ(course.exit_code, 1) << changes;
        EXPECT_THAT(course.err, HasSubstr(reason));
        EXPECT_THAT(text("site/index.html"), "");
    };
    expect_refusal(R"({"story": "ack-after-work"})", "does not violate exactly_one_reply");
    expect_refusal(R"({"breaks": null})", "the watched trial violates exactly_one_reply");
    expect_refusal(R"({"prove": {"story": "ack-before-work"}})",
                   "no_acknowledgement_before_effect is violated");
    expect_refusal(R"({"prove": {"set": []}})", "single faults violate exactly_one_reply");
    expect_refusal(R"({"prove": {"set": ["faults.pinned.0.occurrence=9"]}})",
                   "misses the dangerous moment");
    expect_refusal(R"({"prove": {"reaches": ["user_gave_up"]}})", "does not reach user_gave_up");
}

TEST_F(Lessons, BadInputGetsOneLine) {
    const auto expect_line = [&](const char* changes, const std::string& reason) {
        write_lesson(Json::parse(changes));
        const Finished lesson = run({"lesson", "mine/lesson.json"});
        EXPECT_EQ(lesson.exit_code, 64) << changes;
        EXPECT_THAT(lesson.err, AllOf(HasSubstr("mine/lesson.json"), HasSubstr(reason)));
        EXPECT_EQ(std::ranges::count(lesson.err, '\n'), 1);
    };
    expect_line(R"({"predict": {"correct": 9}})", "/predict/correct");
    expect_line(R"({"name": "../up"})", "/name");
    expect_line(R"({"prove": null})", "'prove'");
    expect_line(R"({"story": "ack-befor-work"})", "the nearest is 'ack-before-work'");
    expect_line(R"({"set": ["worker.cont=1"]})", "worker.cont");
    expect_line(R"({"promises": ["exactly_one_reply", "no_run_lots"]})",
                "nearest is 'no_run_lost'");
    expect_line(R"({"set": ["workload.runs=500"]})", "allowed are at most 20");
    expect_line(R"({"lesson": 5})", "/lesson");
    expect_line(R"({"lesson": 3, "watch": {"code": ["user"]}})", "allowed are 'worker'");
    expect_line(R"({"lesson": 3, "opening": {"text": "Look.", "stops": []}})", "/opening/stops");
    expect_line(R"({"route_minutes": 0})", "/route_minutes");
    expect_line(R"({"draws_lag": "yes"})", "/draws_lag");
    expect_line(R"({"wording": [{"promise": "no_run_lost", "label": "Kept."}]})",
                "/wording/0/promise");
    EXPECT_THAT(run({"lesson", "ack-frist"}).err, HasSubstr("nearest is 'ack-first'"));
}

TEST_F(Lessons, OfVersionOneStillOpenAndAreOnNoRoute) {
    write_lesson({{"lesson", 1}, {"wording", nullptr}, {"route_minutes", nullptr}});
    folder().write("mine/course.json", R"({"course": 1})");
    const Finished course = run({"course", "--lessons", "mine", "--out", "site"});
    ASSERT_EQ(course.exit_code, 0) << course.err;
    const Json data = data_of("site/ack-first.html");
    EXPECT_EQ(data["course"]["lessons"][0]["route_minutes"], nullptr);
    EXPECT_THAT(data["trials"][0]["code"].dump(), HasSubstr("early_ack"));
    EXPECT_FALSE(data["kills"]["trials"].empty());
}

TEST_F(Lessons, CanBeTranslatedAndUseStoriesOfTheirOwn) {
    write_lesson({{"title", "Zuerst bestätigen </script>"},
                  {"story", "own.json"},
                  {"set", nullptr},
                  {"prove", {{"story", "ack-after-work"}, {"only", {"lose_reply"}}}}});
    folder().write("mine/own.json", R"({"name": "own", "story": "One message is lost.",
        "system": {"worker": {"acknowledge": "before_work"}, "republisher": {"republish": "never"}},
        "workload": {"runs": 1},
        "faults": {"pinned": [{"operation": "work", "subject": "run-1", "point": "middle",
                               "crash": {"restart_after": "1s"}}]}})");
    folder().write("mine/course.json",
                   R"({"course": 1, "language": "de", "words": {"lost": "weg"}})");
    const Finished course = run({"course", "--lessons", "mine", "--out", "site"});
    ASSERT_EQ(course.exit_code, 0) << course.err;
    const Json data = data_of("site/ack-first.html");
    EXPECT_EQ(data["lesson"]["title"], "Zuerst bestätigen </script>");
    EXPECT_EQ(data["course"]["words"]["lost"], "weg");
    EXPECT_EQ(data["course"]["words"]["once"], "once");
    EXPECT_THAT(text("site/ack-first.html"), HasSubstr("lang=\"de\""));
    EXPECT_THAT(run({"lesson", "mine/lesson.json"}).out, HasSubstr(" weg "));
    EXPECT_THAT(run({"course", "--copy-lessons", "mine"}).err, HasSubstr("course.json exists"));
}

TEST_F(Lessons, OpenTheirStoriesInThePlayground) {
    write_lesson({{"title", "</script>"}, {"prove", {{"only", {"lose_reply"}}}}});
    const Finished without = run({"course", "--lessons", "mine", "--out", "site"});
    EXPECT_THAT(without.out, HasSubstr("./dev playground"));
    EXPECT_EQ(data_of("site/index.html")["course"]["has_playground"], false);

    const std::string opening = R"(<script type="application/json" id="course">)";
    folder().write("page.html", opening + "null</script>");
    ASSERT_EQ(run({"course", "--lessons", "mine", "--out", "site", "--playground", "page.html"})
                  .exit_code,
              0);
    EXPECT_EQ(data_of("site/index.html")["course"]["has_playground"], true);
    const std::string page = text("site/playground.html");
    const Json stories =
        Json::parse(page.substr(opening.size(), page.find("</script>") - opening.size()));
    EXPECT_EQ(stories["lessons"][0]["title"], "1 </script>");
    folder().write("opened.json", stories["lessons"][0]["text"].get<std::string>());
    EXPECT_THAT(run({"run", "opened.json"}).out, HasSubstr("FAIL: exactly_one_reply broke"));

    const Finished wrong = run({"course", "--out", "other", "--playground", "opened.json"});
    EXPECT_EQ(wrong.exit_code, 64);
    EXPECT_THAT(wrong.err, HasSubstr("is no playground"));
}

TEST_F(Lessons, ByStepShowsWhereACrashLosesOrRepeatsAMessage) {
    EXPECT_THAT(
        run({"explore", "commit-before-work", "--by-step"}).out,
        AllOf(ContainsRegex("OffsetCommit +once +lost"), ContainsRegex("charge +lost +once")));
    EXPECT_THAT(run({"explore", "no-reply-key", "--by-step"}).out,
                ContainsRegex("XACK +twice +once"));
    EXPECT_EQ(run({"explore", "no-reply-key", "--by-step", "--json"}).exit_code, 64);
}

}  // namespace lesson_test
}  // namespace redeliver::cli
