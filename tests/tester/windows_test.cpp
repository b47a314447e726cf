// Where windows open and end, which of them are one finding, and what the table shows.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include "reports/tester/window_words.h"
#include "tester/campaign/confirming/campaign.h"
#include "tester/findings/effect_rows.h"
#include "tests/tester/located_trials.h"

namespace redeliver::tester {
namespace windows_test {

using located_trials::course_of;
using located_trials::lost;
using located_trials::trial;
using located_trials::twice;
using testing::ElementsAre;
using testing::UnorderedElementsAre;

class Windows : public testing::Test {
protected:
    /// The first window of each finding.
    static std::vector<std::string> findings_in(const std::vector<Tried>& trials) {
        std::vector<std::string> all;
        for (const WindowGroup& group : window_groups(trials)) {
            const Window& window = group.windows.front();
            all.push_back(
                fmt::format("{} {}-{} {}", window.shape() ? info_of(*window.shape()).name : "none",
                            window.after(), window.before(), reports::damage_list(window.damage)));
        }
        return all;
    }

    const located_trials::CoursePointer job = course_of("job", {"A", "B", "C", "D", "E"}, 1);
};

TEST_F(Windows, GoOnWhileTheDamageShrinks) {
    EXPECT_THAT(findings_in({trial(job, 0), trial(job, 1, {lost("x"), lost("y")}),
                             trial(job, 2, {lost("y", "state")}), trial(job, 3)}),
                ElementsAre("gap A-C LOST x, y"));
}

TEST_F(Windows, EndAtASafePosition) {
    EXPECT_THAT(
        findings_in({trial(job, 1, {lost("x")}), trial(job, 2), trial(job, 3, {lost("x")})}),
        ElementsAre("gap A-B LOST x", "gap C-D LOST x"));
}

TEST_F(Windows, AreNotBoundedByAPositionWithoutAVerdict) {
    Tried undecided = trial(job, 2);
    undecided.outcome = Tried::Outcome::undecided;
    EXPECT_THAT(findings_in({trial(job, 1, {lost("x")}), undecided, trial(job, 4, {lost("x")})}),
                ElementsAre("gap A-E LOST x"));
}

TEST_F(Windows, OpenAtEachNewlyDamagedPlace) {
    EXPECT_THAT(findings_in({trial(job, 1, {twice("x")}),
                             trial(job, 2, {twice("x"), twice("mail")}), trial(job, 3)}),
                ElementsAre("repeat A-C TWICE x", "repeat B-C TWICE mail"));
}

TEST_F(Windows, OfRepeatedWritesThatEndTogetherAreOneFinding) {
    const auto groups =
        window_groups({trial(job, 1, {twice("x")}), trial(job, 2, {twice("x"), twice("y")})});
    ASSERT_EQ(groups.size(), 1U);
    EXPECT_EQ(groups[0].windows.size(), 2U);
}

TEST_F(Windows, OfErrorsJoinTheGapThatHoldsThem) {
    const auto groups = window_groups({trial(job, 1, {lost("x")}), trial(job, 2, {lost("x")}),
                                       trial(job, 2, {lost("x")}, Fault::request_lost)});
    ASSERT_EQ(groups.size(), 1U);
    EXPECT_THAT(reports::shape_names(groups[0].windows), ElementsAre("gap", "error"));
}

TEST_F(Windows, OfAnErrorOutsideTheGapAreAnotherFinding) {
    EXPECT_THAT(findings_in({trial(job, 1, {lost("x")}), trial(job, 3),
                             trial(job, 3, {lost("x")}, Fault::request_lost)}),
                ElementsAre("gap A-B LOST x", "error C-D LOST x"));
}

TEST_F(Windows, OfASwallowedErrorStayApartFromARepeat) {
    EXPECT_THAT(findings_in({trial(job, 1, {twice("x")}), trial(job, 2, {twice("x")}),
                             trial(job, 1, {lost("y")}, Fault::request_lost),
                             trial(job, 1, {twice("x")}, Fault::answer_lost)}),
                testing::SizeIs(2));
}

TEST_F(Windows, OfAHoldThatTimesOutAreNoRace) {
    Tried held = trial(job, 1, {lost("x")}, Fault::requests_overlap);
    held.site.family = held.breaches.front().site.family = FaultFamily::error;
    EXPECT_THAT(findings_in({held}), ElementsAre("error A-B LOST x"));
}

TEST_F(Windows, OfASenderJoinTheConsumerThatRepeatsItsWork) {
    const auto relay = course_of("relay", {"publish", "mark"});
    EXPECT_THAT(findings_in({trial(relay, 1, {twice("x")}), trial(job, 2, {twice("x")}),
                             trial(job, 0, {twice("x")}, Fault::published_twice)}),
                ElementsAre("repeat B-C TWICE x"));
}

TEST_F(Windows, AfterAnErrorJoinARepeatAndNoLoss) {
    const auto branch = course_of("job", {"fail", "end"}, 1);
    const auto after_error = [&](const Harm& harm) {
        Tried tried = trial(branch, 1, {harm});
        tried.then = {std::exchange(tried.fault, trial(job, 1, {}, Fault::request_lost).fault)};
        return tried;
    };
    EXPECT_THAT(findings_in({trial(job, 3, {twice("x")}), after_error(twice("x"))}),
                testing::SizeIs(1));
    EXPECT_THAT(findings_in({trial(job, 3, {lost("x")}), after_error(lost("x"))}),
                testing::SizeIs(2));
}

TEST_F(Windows, OfARaceOpenAtTheReadEvenIfALaterHoldIsSafe) {
    Course course = *course_of("job", {"SELECT x", "UPDATE y", "INSERT x"});
    course.steps[0].reads = true;
    course.steps[0].target = course.steps[2].target = "x";
    const auto concurrent = std::make_shared<const Course>(course);

    const auto windows = windows_in({trial(concurrent, 1, {}, Fault::requests_overlap),
                                     trial(concurrent, 2, {twice("x")}, Fault::requests_overlap)});

    EXPECT_EQ(windows.at(0).read, 0U);
}

TEST_F(Windows, OfAnOverlapJoinTheReplicasThatDoTheHarmAlone) {
    Tried replicas = trial(job, 0, {twice("mail")}, Fault::second_replica);
    replicas.site = replicas.breaches.front().site = {};
    Tried overlap = trial(job, 2, {twice("mail")}, Fault::requests_overlap);
    EXPECT_THAT(findings_in({overlap, replicas}), testing::Contains("race B-C TWICE mail"));

    overlap.has_added_replica = true;
    EXPECT_THAT(findings_in({overlap, replicas}), ElementsAre("none the start-the end TWICE mail"));
}

TEST_F(Windows, OfACopyAloneHaveNoShapeAndNoAdvice) {
    const auto groups = window_groups({trial(job, 0, {twice("x")}, Fault::published_twice)});
    const Window& window = groups.at(0).windows.at(0);
    EXPECT_EQ(window.shape(), std::nullopt);
    EXPECT_EQ(reports::requirement_of(window, window.damage), "");
}

TEST_F(Windows, LeaveOutAcceptedDamage) {
    Tried both = trial(job, 2, {twice("x"), twice("mail")});
    both.breaches[0].new_damage = {twice("mail")};
    EXPECT_THAT(findings_in({both}), ElementsAre("repeat B-C TWICE mail"));
}

TEST_F(Windows, HaveTheSameIdWhateverTheOrderOfTheTrials) {
    const Tried first = trial(job, 1, {lost("x")});
    const Tried second = trial(job, 2, {lost("x")});
    EXPECT_EQ(window_groups({first, second}).at(0).id, window_groups({second, first}).at(0).id);
    EXPECT_NE(window_groups({first, second}).at(0).id, window_groups({first}).at(0).id);
}

TEST(EffectRows, FoldALoopAndKeepItsWorstOutcome) {
    using Outcome = EffectRow::Outcome;
    const auto loop =
        course_of("job", {"claim", "mark", "send", "mark", "send", "mark", "send", "end"});
    const EffectTable table = {.courses = {loop}};

    const auto rows =
        effect_rows(table, {trial(loop, 1), trial(loop, 2), trial(loop, 4, {lost("mail")})});

    EXPECT_THAT(rows, ElementsAre(testing::Field(&EffectRow::outcome, Outcome::safe),
                                  testing::Field(&EffectRow::outcome, Outcome::damaged),
                                  testing::Field(&EffectRow::outcome, Outcome::not_tried),
                                  testing::Field(&EffectRow::name, "end")));
    EXPECT_THAT(rows[1].positions, ElementsAre(2, 4, 6));
}

TEST(Limits, AreUnknownIfTheWorkMayHaveFailedBeforeTheExit) {
    using namespace std::chrono_literals;
    Record record;
    record.application.emplace();
    LastingFault& outage = record.lasting.emplace();
    outage.end = LastingFault::End::exit;
    outage.length = {21s, 21s};
    EXPECT_EQ(limit_of(record, {}).value().text, "up to 21 s; then the worker exits");

    outage.damage = "the job is given up";
    EXPECT_THAT(limit_of(record, {}).value().text, testing::StartsWith("an unknown time"));
}

TEST(Limits, AreLeftOutIfAShorterOutageDoesHarm) {
    const auto job = course_of("job", {"A", "B"});
    const auto outage = [&](Fault fault, const char* server, const Damage& damage) {
        Tried tried = trial(job, 1, damage, fault);
        tried.server = server;
        if (fault == Fault::lasting_outage) tried.limit = {server, "up to 17 s", 17, true};
        return tried;
    };
    CampaignResult result;
    result.tried = {outage(Fault::lasting_outage, "Redis", {}),
                    outage(Fault::short_outage, "Redis", {lost("x")}),
                    outage(Fault::lasting_outage, "HTTP", {}),
                    outage(Fault::long_outage, "HTTP", {lost("x")})};

    EXPECT_THAT(limits_in(result), UnorderedElementsAre(testing::Field(&Limit::fault, "HTTP")));

    result.tried = {outage(Fault::lasting_outage, "HTTP", {lost("x")}),
                    outage(Fault::request_lost, "HTTP", {lost("x")})};
    EXPECT_THAT(limits_in(result), testing::IsEmpty());
}

}  // namespace windows_test
}  // namespace redeliver::tester
