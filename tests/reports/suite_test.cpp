// What a run leaves behind for people and for CI.

#include "reports/campaign/suite.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <regex>

#include "tests/reports/hostile.h"

namespace redeliver::reports {
namespace suite_test {

using namespace std::chrono_literals;
using explore::Expected;
using explore::Surprise;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

/// Stories that are told of as `run` does, and what they refer to.
class Told {
public:
    void add_right(const std::string& name) { add(name); }

    void add_wrong(const std::string& name) {
        explore::StoryResult& result = add(name);
        result.promises.front().violated = 2;
        result.surprises = {{Surprise::promise_broken, "no_run_lost", "", 7}};
        suite.stories.back().findings = {
            {.seed = 7,
             .objections = {{.expectation = "no_run_lost holds",
                             .sentence = name + ": run-2 was lost",
                             .promise = "No run is lost.",
                             .why = {{4, sim::at(2s), name + " acknowledges run-2."}}}},
             .shrunk = "1 fault, 3 -> 1 message",
             .remedies = {"worker.acknowledge=after_work (now before_work)"},
             .commands = {{"same seed", "redeliver replay '" + name + "' --seed 7"}},
             .page = "wrong/7/report.html#step=4"}};
        ++suite.totals.wrong;
    }

    void add_unproven(const std::string& name) {
        add(name).surprises = {{Surprise::path_unreached, "order_broken", "", {}}};
        suite.stories.back().findings = {
            {.objections = {{.outcome = Judgement::Outcome::inconclusive,
                             .expectation = "order_broken is reached",
                             .sentence = "the rare path order_broken was not reached"}}}};
        ++suite.totals.unproven;
    }

    Suite suite{.stories = {}, .totals = {.seconds = 2}, .command = "redeliver run --out found"};

private:
    explore::StoryResult& add(const std::string& name) {
        scenarios::Scenario& story = stories_.emplace_back();
        story.name = name;
        story.story = name + " breaks a worker.";
        story.expect = {.holds = {"no_run_lost"},
                        .breaks = {"work_is_executed_once"},
                        .reaches = {"order_broken"},
                        .totals = {}};
        explore::StoryResult& result = results_.emplace_back();
        result.name = name;
        result.seeds = 200;
        result.promises = {
            {.name = "no_run_lost", .expected = Expected::holds, .held = 198},
            {.name = "work_is_executed_once", .expected = Expected::breaks, .violated = 200}};
        result.reached = {{"order_broken", 31}};
        suite.stories.push_back({story, result, {}, "redeliver run '" + name + "'"});
        ++suite.totals.stories;
        suite.totals.trials += 200;
        return result;
    }

    std::deque<scenarios::Scenario> stories_;
    std::deque<explore::StoryResult> results_;
};

std::size_t count(const std::string& text, std::string_view word) {
    std::size_t found = 0;
    for (std::size_t at = 0; (at = text.find(word, at)) != std::string::npos; ++at) ++found;
    return found;
}

TEST(SuitePage, SaysFirstThatAllIsWell) {
    Told told;
    told.add_right("one");
    told.add_right("two");
    const std::string page = suite_page(told.suite);

    EXPECT_THAT(
        page, AllOf(HasSubstr("<h1>All 2 stories gave their expected results</h1>"),
                    HasSubstr("<i>trials</i> 400"), HasSubstr("<i>trials a second</i> 200"),
                    HasSubstr("redeliver run --out found"), Not(HasSubstr("Unexpected results"))));
}

TEST(SuitePage, PutsWhatIsNotAsExpectedFirst) {
    Told told;
    told.add_right("a-right");
    told.add_unproven("b-open");
    told.add_wrong("c-wrong");
    const std::string page = suite_page(told.suite);

    EXPECT_THAT(page, HasSubstr("<h1>1 of 3 stories did not give its expected result, and 1 could "
                                "not be fully tested</h1>"));
    EXPECT_LT(page.find("id=\"found-c-wrong\""), page.find("id=\"found-b-open\""));
    EXPECT_LT(page.find("id=\"found-b-open\""), page.find("id=\"story-c-wrong\""));
    EXPECT_LT(page.find("id=\"story-c-wrong\""), page.find("id=\"story-b-open\""));
    EXPECT_LT(page.find("id=\"story-b-open\""), page.find("id=\"story-a-right\""));
}

TEST(SuitePage, LeadsToThePageOfTheTrialAndToItsSteps) {
    Told told;
    told.add_wrong("wrong");

    EXPECT_THAT(suite_page(told.suite),
                AllOf(HasSubstr("href=\"wrong/7/report.html#step=4\">Open the trial"),
                      HasSubstr("<a href=\"wrong/7/report.html#step=4\">step 4</a>"),
                      HasSubstr("wrong acknowledges run-2."),
                      HasSubstr("worker.acknowledge=after_work (now before_work)")));
}

TEST(SuitePage, CountsTheStoriesThatCameThroughARarePath) {
    Told told;
    told.add_right("one");
    told.add_right("two");
    const std::string page = suite_page(told.suite);

    EXPECT_THAT(page,
                HasSubstr("<td class=\"right\">2</td><td class=\"right\">62</td><td><a "
                          "href=\"#story-one\">one</a>, <a href=\"#story-two\">two</a></td>"));
    EXPECT_THAT(page, HasSubstr("<summary>never reached: "));
}

TEST(SuitePage, SaysWithWhichCommandPlantedBugsAreHunted) {
    Told told;
    told.add_right("one");

    EXPECT_THAT(suite_page(told.suite), HasSubstr("redeliver run --out found --bugs</code>"));
}

TEST(SuitePage, ShowsThePlantedBugsThatWereNotFoundFirst) {
    Told told;
    told.add_right("one");
    explore::PlantedBug bug;
    bug.mistake = "A worker never acknowledges.";
    bug.name = "ack-never";
    const explore::Hunter hunter{"random", {}, {}, nullptr};
    explore::BugBench bench;
    bench.bugs = {{.bug = &bug, .huntings = {{&hunter, 1, 1, 12}}},
                  {.bug = &bug, .huntings = {{&hunter, 1, 0}}, .complaints = {"was not found"}}};
    told.suite.bugs = &bench;
    const std::string page = suite_page(told.suite);

    EXPECT_THAT(page, HasSubstr("1 of 2 bugs found"));
    EXPECT_LT(page.find("✗ no"), page.find("<td>✓</td>"));
    EXPECT_THAT(page, HasSubstr("<td class=\"right\">12</td>"));
}

TEST(SuitePage, HoldsNoElementOfAStranger) {
    Told told;
    told.add_wrong(hostile);
    told.add_unproven(formula);
    told.suite.command = hostile;
    const std::string page = suite_page(told.suite);

    EXPECT_EQ(count(page, "</script>"), 1u);
    EXPECT_EQ(count(page, "<x"), 0u);
    EXPECT_EQ(page.find('\0'), std::string::npos);
    EXPECT_EQ(page.find('\x1b'), std::string::npos);
}

TEST(SuiteJunit, HasACaseForEachExpectation) {
    Told told;
    told.add_right("one");
    const std::string xml = suite_junit(told.suite);

    EXPECT_THAT(xml,
                AllOf(HasSubstr("<testsuite name=\"one\" tests=\"4\" failures=\"0\" "
                                "errors=\"0\" skipped=\"0\" time=\"0\">"),
                      HasSubstr("name=\"no_run_lost holds\" time=\"0\"></testcase>"),
                      HasSubstr("name=\"work_is_executed_once breaks\" time=\"0\"></testcase>"),
                      HasSubstr("name=\"order_broken is reached\" time=\"0\"></testcase>"),
                      HasSubstr("name=\"every trial comes to an end\" time=\"0\"></testcase>")));
}

TEST(SuiteJunit, FailsForWhatIsWrongAndIsInErrorForWhatWasNotShown) {
    Told told;
    told.add_wrong("wrong");
    told.add_unproven("open");
    const std::string xml = suite_junit(told.suite);

    EXPECT_THAT(xml, HasSubstr("name=\"wrong\" tests=\"4\" failures=\"1\" errors=\"0\""));
    EXPECT_THAT(xml, HasSubstr("name=\"open\" tests=\"4\" failures=\"0\" errors=\"1\""));
    EXPECT_THAT(xml, HasSubstr("story       wrong\n"
                               "seed        7\n"
                               "evidence    wrong: run-2 was lost\n"
                               "promise     No run is lost.\n"
                               "why         2.000s step 4: wrong acknowledges run-2.\n"
                               "same seed   redeliver replay 'wrong' --seed 7\n"
                               "open        wrong/7/report.html#step=4\n"));
}

TEST(SuiteJunit, HoldsOnlyItsOwnTags) {
    Told told;
    told.add_wrong(hostile);
    const std::string xml = suite_junit(told.suite);
    const std::regex tag(
        "</?(testsuites?|properties|property|testcase|failure|error)( [a-z]+=\"[^\"<>]*\")*/?>");
    const std::string rest = std::regex_replace(xml.substr(xml.find('\n')), tag, "");

    EXPECT_THAT(rest, AllOf(Not(HasSubstr("<")), Not(HasSubstr(">"))));
}

TEST(SuiteSummary, TellsOfWhatIsNotAsExpectedAlone) {
    Told told;
    told.add_right("one");
    told.add_wrong("two");
    const std::string text = suite_summary(told.suite);

    EXPECT_THAT(text, StartsWith("## 2 stories, 400 trials, 1 FAIL in 2.0 s, fingerprint "));
    EXPECT_THAT(text, AllOf(HasSubstr("\n### FAIL: two\n\n**seed 7**\n\ntwo\\: run-2 was lost\n"),
                            HasSubstr("\n1. 2.000s two acknowledges run-2.\n"),
                            Not(HasSubstr("one acknowledges"))));
}

TEST(SuiteSummary, IsNoLargerThanGitHubTakesAndSaysWhatIsLeftOut) {
    Told told;
    for (int i = 0; i < 6; ++i) told.add_wrong(std::string(100'000, 'x'));
    const std::string text = suite_summary(told.suite);

    EXPECT_LE(text.size(), std::size_t{1} << 20);
    EXPECT_THAT(text, HasSubstr("more stories omitted: GitHub accepts at most 1 MiB."));
}

TEST(SuiteSummary, HoldsNoHtmlAndNoFenceOfAStranger) {
    Told told;
    told.add_wrong(hostile);
    const std::string text = suite_summary(told.suite);

    EXPECT_THAT(text.substr(0, text.find("````")),
                AllOf(Not(HasSubstr("<")), Not(HasSubstr("```"))));
}

TEST(SuiteAnnotations, NameWhatIsWrongBeforeWhatWasNotShown) {
    Told told;
    told.add_unproven("open");
    told.add_wrong("wrong");
    const std::string text = suite_annotations(told.suite);

    EXPECT_THAT(text, StartsWith("::error title=FAIL%3A wrong%2C seed 7::wrong: run-2 was lost%0A"
                                 "redeliver replay 'wrong' --seed 7%0A"));
    EXPECT_THAT(text, HasSubstr("\n::warning title=UNPROVEN%3A open::the rare path"));
}

TEST(SuiteAnnotations, AreNoMoreThanGitHubShows) {
    Told told;
    for (int i = 1; i <= 12; ++i) told.add_wrong(fmt::format("story-{}", i));
    const std::string text = suite_annotations(told.suite);

    EXPECT_EQ(count(text, "::error "), 10u);
    EXPECT_THAT(text, HasSubstr("title=FAIL%3A 3 stories more::story-10%0Astory-11%0Astory-12\n"));
}

TEST(SuiteAnnotations, SayThatAllIsWell) {
    Told told;
    told.add_right("one");

    EXPECT_THAT(suite_annotations(told.suite),
                StartsWith("::notice title=redeliver::1 story, 200 trials, all as expected"));
}

TEST(SuiteAnnotations, AreCommandsOfOursAlone) {
    Told told;
    told.add_wrong(hostile);
    const std::string text = suite_annotations(told.suite);

    EXPECT_EQ(count(text, "\n"), 1u);
    EXPECT_TRUE(std::regex_match(text, std::regex("::error title=[^:,\\n]*::[^\\n]*\\n"))) << text;
}

}  // namespace suite_test
}  // namespace redeliver::reports
