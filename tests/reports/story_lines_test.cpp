#include "reports/campaign/story_lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/campaign/story_notes.h"

namespace redeliver::reports {
namespace story_lines_test {

using explore::Expected;
using explore::Surprise;
using testing::HasSubstr;

scenarios::Scenario story(std::string name) {
    scenarios::Scenario scenario;
    scenario.name = std::move(name);
    scenario.expect.reaches = {"claimed_from_a_dead_worker"};
    return scenario;
}

explore::StoryResult result(std::string name) {
    explore::StoryResult result;
    result.name = std::move(name);
    result.seeds = 200;
    result.fingerprint = 3;
    result.distinct_behaviours = 187;
    result.outcomes.messages = 600;
    result.outcomes.worked_twice = 3;
    result.outcomes.waits.add(std::chrono::milliseconds{130});
    result.promises = {
        {.name = "no_run_lost", .expected = Expected::holds, .held = 200, .tested = 200},
        {.name = "work_is_executed_once",
         .expected = Expected::breaks,
         .violated = 200,
         .first_violating_seed = 1}};
    result.reached = {{"claimed_from_a_dead_worker", 200}};
    result.seconds = 0.016;
    return result;
}

TEST(StoryLines, AlignUnderTheirHeading) {
    const StoryLines lines({story("crash-before-xack"), story("short")}, 200, {});
    EXPECT_EQ(lines.heading() +
                  lines.line(story("crash-before-xack"), result("crash-before-xack")) +
                  lines.line(story("short"), result("short")),
              "story              seeds   lost  twice redone    p50    p99  outcome\n"
              "crash-before-xack    200      0      0      3  130ms  130ms  as expected: "
              "work_is_executed_once breaks 200/200, 1 holds\n"
              "short                200      0      0      3  130ms  130ms  as expected: "
              "work_is_executed_once breaks 200/200, 1 holds\n");
}

TEST(StoryLines, SayInAWordThatAStoryIsWrong) {
    explore::StoryResult wrong = result("short");
    wrong.promises[0].violated = 12;
    wrong.surprises = {{Surprise::promise_broken, "no_run_lost", "in 12 of 200 seeds", 7}};
    const StoryLines lines({story("short")}, 200, {});
    EXPECT_THAT(lines.line(story("short"), wrong),
                HasSubstr("130ms  FAIL: no_run_lost broke 12/200\n"));
}

TEST(StoryLines, SayInAnotherWordThatSomethingWasNotShown) {
    explore::StoryResult open = result("short");
    open.reached[0].count = 0;
    open.surprises = {{Surprise::path_unreached, "claimed_from_a_dead_worker", "in 200 seeds", {}}};
    const StoryLines lines({story("short")}, 200, {});
    EXPECT_THAT(lines.line(story("short"), open),
                HasSubstr("130ms  UNPROVEN: claimed_from_a_dead_worker was not reached"));
}

TEST(StoryLines, CountWhatWasExcusedOfWhatIsJudged) {
    explore::StoryResult forgetful = result("short");
    forgetful.promises[0].excused = 1'200;
    forgetful.promises[1].excused = 7;
    EXPECT_THAT(
        notes_of(story("short"), forgetful, {}, Charset::ascii),
        testing::ElementsAre("excused, because a server lost the message: no_run_lost 1,200",
                             HasSubstr("no fault was tried")));
    EXPECT_THAT(notes_of(story("short"), result("short"), {}, Charset::ascii),
                testing::ElementsAre(HasSubstr("no fault was tried")));
}

TEST(StoryLines, TellWhatNobodyAnsweredAndNobodyLost) {
    explore::StoryResult quiet = result("short");
    quiet.outcomes.waits.add_unanswered();
    EXPECT_THAT(notes_of(story("short"), quiet, {}, Charset::ascii),
                testing::ElementsAre("1 of 2 messages could have been answered and were not: set "
                                     "aside, or never accepted",
                                     HasSubstr("no fault was tried")));
    quiet.outcomes.lost = 1;  // That has a column of its own.
    EXPECT_THAT(notes_of(story("short"), quiet, {}, Charset::ascii),
                testing::ElementsAre(HasSubstr("no fault was tried")));
}

TEST(StoryLines, FitTheTerminal) {
    const StoryLines lines({story("short")}, 200, {.width = 70});
    EXPECT_THAT(lines.line(story("short"), result("short")), HasSubstr("as expected: work_is…\n"));
}

TEST(SummaryLine, CountsWhatWasRun) {
    RunTotals totals;
    totals.add(result("one"));
    totals.add(result("two"));
    totals.seconds = 12.34;
    EXPECT_EQ(summary_line(totals, {}),
              "2 stories, 400 trials, all as expected in 12.3 s, fingerprint 0000000000000006\n");
}

TEST(SummaryLine, CountsWhatIsWrongAndWhatIsUnproven) {
    RunTotals totals;
    explore::StoryResult wrong = result("one");
    wrong.surprises = {{Surprise::total_differs, "replies", "expected 3, found 4", 1}};
    explore::StoryResult open = result("two");
    open.surprises = {{Surprise::promise_vacuous, "no_run_lost", "", {}}};
    totals.add(wrong);
    totals.add(open);
    EXPECT_EQ(summary_line(totals, {}),
              "2 stories, 400 trials, 1 FAIL, 1 UNPROVEN in 0.0 s, fingerprint "
              "0000000000000006\n");
}

TEST(PromiseNotes, SaySafeOnlyIfNothingBroke) {
    using testing::ElementsAre;
    explore::StoryResult ran = result("short");
    ran.random_fired = {scenarios::FaultKind::reset};
    EXPECT_THAT(promise_notes(story("short"), ran),
                ElementsAre("broken on purpose: work_is_executed_once", "held: no_run_lost",
                            "faults: random reset"));
    ran.promises[1].expected = Expected::nothing;
    EXPECT_THAT(promise_notes(story("short"), ran),
                ElementsAre("held: no_run_lost", "faults: random reset"));
    ran.promises[1].violated = 0;
    EXPECT_THAT(promise_notes(story("short"), ran),
                ElementsAre("held: no_run_lost", "safe against these faults: random reset"));
    ran.promises[0].tested = 0;
    EXPECT_THAT(promise_notes(story("short"), ran),
                ElementsAre("not tested: no_run_lost", "faults: random reset"));
}

}  // namespace story_lines_test
}  // namespace redeliver::reports
