#include "reports/steps/why.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/steps/step_causes.h"
#include "tests/reports/crash_story.h"

namespace redeliver::reports {
namespace why_test {

using namespace std::chrono_literals;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;

std::vector<sim::StepNumber> steps_of(const scenarios::Recording& recording,
                                      const properties::Verdict& verdict) {
    std::vector<sim::StepNumber> steps;
    for (const ChainLink& link : why(recording, {"promise", verdict})) steps.push_back(link.step);
    return steps;
}

TEST(Why, HasWhatThePromiseCountedAndLeadsBackToTheCrash) {
    scenarios::Recording r = crash_story();
    // Accepted and published (2, 3), delivered (5), stored (8), crashed (10), claimed (14), and
    // worked on again (15).
    EXPECT_THAT(steps_of(r, broken_at_second_work().verdict), ElementsAre(2, 3, 5, 8, 10, 14, 15));
    r.counted["promise"].kinds = sim::kinds_of<model::WorkStarted>;
    EXPECT_THAT(steps_of(r, broken_at_second_work().verdict),
                ElementsAre(2, 3, 5, 6, 8, 10, 14, 15));
}

TEST(Why, FoldsThreeRepeatsIntoOneLineButNotTheViolation) {
    scenarios::Recording r = empty_recording();
    r.counted["promise"].kinds = sim::kinds_of<model::WorkStarted>;
    for (std::uint32_t execution = 1; execution <= 4; ++execution)
        add(r, execution * 1s, execution == 2 ? worker_2 : worker_1, model::run_of(1),
            model::WorkStarted{.consumer = worker_1_name, .execution = execution});
    const auto chain =
        why(r, {"promise",
                {.holds = properties::Holds::violated, .step = 4, .subject = model::run_of(1)}});
    ASSERT_EQ(chain.size(), 2u);
    EXPECT_THAT(chain[0].repeats, ElementsAre(2, 3));
    EXPECT_EQ(chain[1].step, 4u);
}

TEST(Why, NamesTheFaultAsTheRoot) {
    EXPECT_EQ(root_of(crash_story(), broken_at_second_work().verdict), 9u);
}

TEST(Why, IsEmptyForAPromiseThatHolds) {
    EXPECT_THAT(steps_of(crash_story(), {.holds = properties::Holds::holds}), IsEmpty());
}

TEST(Why, IsEmptyWhenNoStepIsNamed) {
    EXPECT_THAT(steps_of(crash_story(), {.holds = properties::Holds::violated}), IsEmpty());
}

TEST(Why, HasTheDecisionAndTheLastAttemptOfWhatIsStillOwed) {
    using namespace model;
    scenarios::Recording r = empty_recording();
    const auto run = run_of(1);
    const EntryKey entry{990, 0, stream_name};
    add(r, 1s, worker_1, run,
        Delivered{
            .entry = entry, .group = group_name, .consumer = worker_1_name, .delivery_count = 1});
    add(r, 1s, worker_1, run, Decided{.policy = 2, .value = 1}, {.cause = 1, .previous = 1});
    add(r, 1s, worker_1, run,
        Acknowledged{
            .entry = entry, .group = group_name, .owner = worker_1_name, .delivery_count = 1},
        {.cause = 2, .previous = 2});
    add(r, 2s, worker_1, run, sim::FaultFired{.fault = 0}, {.cause = 3, .previous = 3});
    add(r, 2s, worker_1, subject_of(worker_1), sim::Crashed{.of = sim::CrashOf::process},
        {.cause = 4});
    add(r, 2s, worker_1, run,
        sim::Cut{
            .operation = number(Operation::work), .phase = sim::CutAt::working, .occurrence = 1},
        {.cause = 5, .previous = 4});
    add(r, 90s, sim::NodeId::none, sim::Subject::none,
        sim::Concluded{.ending = static_cast<std::uint32_t>(sim::Ending::quiet), .state = 1});
    const properties::Verdict owed{.holds = properties::Holds::violated,
                                   .breach = properties::Breach::owed,
                                   .step = 6,
                                   .at = sim::at(2s),
                                   .subject = run,
                                   .evidence = "is neither done nor failed"};
    EXPECT_THAT(steps_of(r, owed), ElementsAre(1, 2, 3, 5));
    EXPECT_EQ(root_of(r, owed), 4u);
}

TEST(Why, StaysWithTheMessageThatTheBreachIsAbout) {
    scenarios::Recording r = crash_story();
    const auto other = add(r, 31008ms, worker_2, model::run_of(7),
                           model::WorkStarted{.consumer = worker_2_name, .execution = 1});
    const auto again =
        add(r, 31009ms, worker_2, model::run_of(7),
            model::WorkStarted{.consumer = worker_2_name, .execution = 2}, {.previous = other});
    const properties::Verdict verdict{.holds = properties::Holds::violated,
                                      .step = again,
                                      .at = sim::at(31009ms),
                                      .subject = model::run_of(7)};
    r.counted["promise"].kinds = sim::kinds_of<model::WorkStarted>;
    EXPECT_THAT(steps_of(r, verdict), ElementsAre(other, again));
}

}  // namespace why_test
}  // namespace redeliver::reports
