// Sweeps: what a table says, worked out by hand, and what is recommended because of it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <string>
#include <vector>

#include "explore/sweep/grid.h"
#include "explore/sweep/measurement.h"
#include "explore/sweep/recommendation.h"
#include "explore/sweep/wish.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/units.h"
#include "tests/explore/trial_worlds.h"

namespace redeliver::explore {
namespace sweep_test {

using testing::ElementsAre;
using testing::HasSubstr;

Measured measured(const Grid& grid, std::uint64_t seeds = 1, std::uint32_t jobs = 1) {
    return measure_all(grid.size(),
                       [&](std::size_t at) { return grid.story_with(grid.settings(at)); },
                       {.count = seeds}, {.jobs = jobs});
}

/// `lost 0, answered_twice 0, …` without the names.
std::string readings(const Measurement& measurement) {
    std::string text;
    for (const MeasureInfo& info : measures()) {
        const Reading reading = reading_of(measurement, info.measure);
        text += text.empty() ? "" : " ";
        if (reading.is != Reading::Is::known) {
            text += reading.is == Reading::Is::never ? "never" : "-";
        } else if (info.unit == MeasureInfo::Unit::time) {
            text += json::duration_text(Duration{reading.amount});
        } else {
            text += std::to_string(reading.amount);
        }
    }
    return text;
}

/// Work takes 10 s, always. Whoever works on the first message dies in the middle of it. Two
/// workers look for abandoned entries once a second, and nobody publishes anything again.
Scenario constant_work() {
    Scenario story = worlds::calm(2, 2);
    story.system.worker.work_time = sim::fixed(10s);
    story.system.worker.block = 1s;
    story.workload.messages[0].at = sim::at(0s);
    story.workload.messages[1].at = sim::at(100s);
    story.faults.pinned = {worlds::crash_at(model::Operation::work, "run-1", sim::Point::middle)};
    return story;
}

Grid thresholds() {
    return Grid(constant_work(), {parse_axis("worker.idle_threshold=3500ms,20s,1m")});
}

// Waits are rounded up to two digits; requests take a few milliseconds, so 10 s of work are 11 s.
TEST(Sweep, ComesToWhatOneWorksOutByHand) {
    const Measured table = measured(thresholds());
    // 3.5 s: the second worker takes each message over at its fourth look, 4 s after the delivery,
    // and works on it as well. When the first dies, after 5 s, it holds nothing any more, and the
    // answer comes 4 + 10 s after the message.
    EXPECT_EQ(readings(table.each[0]), "0 0 2 11s 15s - 1 2 11s 0 3 0");
    // 20 s: the entry was idle for 5 s when its worker died, so it waits for 15 s more, and up to a
    // second until somebody looks; the answer comes after 20 + 10 s, and as much again.
    EXPECT_EQ(readings(table.each[1]), "0 0 1 11s 31s 16s 1 2 11s 0 1 0");
    // 60 s: 55 s more, and 60 + 10 s.
    EXPECT_EQ(readings(table.each[2]), "0 0 1 11s 71s 56s 1 2 11s 0 1 0");
}

TEST(Sweep, LetsNobodyWhoIsNeverAnsweredLookFast) {
    Scenario story = worlds::calm(1, 50);
    story.system.worker.work_time = sim::fixed(10s);
    story.system.worker.batch = 1;
    story.system.gateway.trim = TrimPolicy::maxlen_exact;
    for (Message& message : story.workload.messages) message.at = sim::at(0s);
    const Grid grid(story, {parse_axis("gateway.max_length=10,100")});
    const Measured table = measured(grid);
    // The first message was read before the stream was full, and the last ten are still there.
    EXPECT_EQ(reading_of(table.each[0], Measure::lost).amount, 39);
    EXPECT_EQ(reading_of(table.each[0], Measure::wait_p50).is, Reading::Is::never);
    EXPECT_EQ(reading_of(table.each[0], Measure::stream_length).amount, 10);
    EXPECT_EQ(reading_of(table.each[1], Measure::lost).amount, 0);
    EXPECT_EQ(reading_of(table.each[1], Measure::wait_p50).is, Reading::Is::known);
    EXPECT_EQ(reading_of(table.each[1], Measure::stream_length).amount, 50);
}

TEST(Sweep, ComesToTheSameWithOneThreadAndWithTwo) {
    Scenario story = worlds::calm(2, 5);
    story.faults.random = {{FaultKind::crash_worker, {1, 2}}};
    const Grid grid(story, {parse_axis("worker.batch=1,3"), parse_axis("worker.block=1s,2s")});
    const Measured one = measured(grid, 40, 1);
    const Measured two = measured(grid, 40, 2);
    for (std::size_t at = 0; at < grid.size(); ++at) {
        EXPECT_EQ(one.each[at].seeds, 40u);
        EXPECT_EQ(one.each[at].fingerprint, two.each[at].fingerprint);
        EXPECT_EQ(readings(one.each[at]), readings(two.each[at]));
        EXPECT_TRUE(
            std::ranges::equal(one.each[at].strain.lag.peaks(), two.each[at].strain.lag.peaks()));
    }
}

TEST(Sweep, LeavesWhatItHasWhenItIsInterrupted) {
    const Grid grid = thresholds();
    std::atomic<int> trials = 0;
    const Measured table =
        measure_all(grid.size(), [&](std::size_t at) { return grid.story_with(grid.settings(at)); },
                    {.count = 2}, {.attend = [&](const Whereabouts&) {
                        if (++trials > 3) throw Interrupted();
                    }});
    EXPECT_FALSE(table.is_complete);
    EXPECT_EQ(table.each[0].seeds, 2u);
    EXPECT_EQ(table.each[1].seeds, 1u);
    EXPECT_EQ(table.each[2].seeds, 0u);
}

TEST(SweepAxis, TakesRoundValuesBetweenTheEndsOfARange) {
    EXPECT_THAT(parse_axis("worker.idle_threshold=40s..4m").values,
                ElementsAre("40s", "45s", "1m", "2m", "3m", "4m"));
    EXPECT_THAT(parse_axis("worker.batch=1..25").values,
                ElementsAre("1", "2", "3", "5", "10", "20", "25"));
    EXPECT_THAT(parse_axis("workload.arrivals.rate=8/s..40/s").values,
                ElementsAre("8/s", "10/s", "20/s", "30/s", "40/s"));
    EXPECT_THAT(parse_axis("faults.random.reset=[0,1],[2,3]").values,
                ElementsAre("[0,1]", "[2,3]"));
}

std::string refusal(const std::function<void()>& of) {
    try {
        of();
    } catch (const BadInput& error) {
        return error.what();
    }
    return "nothing";
}

TEST(SweepAxis, SaysWhatIsWrong) {
    EXPECT_THAT(refusal([] { parse_axis("worker.batch"); }), HasSubstr("worker.batch=1,5,20"));
    EXPECT_THAT(refusal([] { parse_axis("worker.batch=9..2"); }), HasSubstr("write 2..9"));
    EXPECT_THAT(refusal([] { parse_axis("worker.batch=1..10s"); }), HasSubstr("30s..10m"));
    EXPECT_THAT(refusal([] { parse_axis("workload.arrivals.rate=1/m..10/s"); }),
                HasSubstr("two whole numbers"));
    EXPECT_THAT(refusal([] { parse_axis("worker.batch=1,,2"); }), HasSubstr("no value"));
    EXPECT_THAT(refusal([] { parse_axis("worker.batch=1,1"); }), HasSubstr("twice"));
    EXPECT_THAT(refusal([] { Grid(constant_work(), {parse_axis("worker.btach=1")}); }),
                HasSubstr("'batch'"));
    EXPECT_THAT(refusal([] { Grid(constant_work(), {parse_axis("worker.batch=0,1")}); }),
                HasSubstr("--vary worker.batch=0"));
}

TEST(SweepWish, ComparesWhatItSays) {
    Measurement measurement;
    measurement.outcomes.messages = 400;
    measurement.outcomes.worked_twice = 4;
    const auto is_met = [&](std::string_view written) {
        return parse_wishes(written).front().is_met_by(measurement);
    };
    EXPECT_TRUE(is_met("worked_twice = 4"));
    EXPECT_FALSE(is_met("worked_twice<4"));
    EXPECT_TRUE(is_met("worked_twice<=4"));
    EXPECT_TRUE(is_met("worked_twice<=1%"));
    EXPECT_FALSE(is_met("worked_twice<1%"));
    EXPECT_FALSE(is_met("worked_twice<=0.99%"));
    EXPECT_FALSE(is_met("wait_p99<1h"));  // None was answered.
    EXPECT_FALSE(is_met("recovery<1h"));  // None was seen.
    EXPECT_EQ(parse_wishes("lost=0, wait_p99<2m").size(), 2u);
}

TEST(SweepWish, SaysWhatIsWrong) {
    EXPECT_THAT(refusal([] { parse_wishes("answerd_twice=0"); }), HasSubstr("'answered_twice'"));
    EXPECT_THAT(refusal([] { parse_wishes("wait_p99<2"); }), HasSubstr("a duration, such as 2m"));
    EXPECT_THAT(refusal([] { parse_wishes("wait_p99=2m"); }), HasSubstr("< and <="));
    EXPECT_THAT(refusal([] { parse_wishes("lost>0"); }), HasSubstr("one of = < <="));
    EXPECT_THAT(refusal([] { parse_wishes("lost<0"); }), HasSubstr("write =0"));
    EXPECT_THAT(refusal([] { parse_wishes("lost=0,"); }), HasSubstr("no condition"));
    EXPECT_THAT(refusal([] { parse_wishes("backlog<5%"); }), HasSubstr("whole number"));
}

Recommendation recommended(std::string_view wishes, std::vector<FaultVariant> left_out = {}) {
    // These tests are about conditions. Without a republisher, a crash breaks the default promises.
    Scenario story = constant_work();
    story.expect.holds = {"no_acknowledgement_before_effect"};
    const Grid grid(story, thresholds().axes());
    return recommend(grid, measured(grid).each,
                     {.wishes = parse_wishes(wishes),
                      .left_out = std::move(left_out),
                      .seeds = {},
                      .workforce = {}});
}

TEST(SweepRecommendation, NamesWhatIsFitTheCheapestFirst) {
    const Recommendation found = recommended("answered_twice=0, wait_p99<40s");
    ASSERT_EQ(found.fit.size(), 2u);
    EXPECT_EQ(found.fit[0].combination, 1u);  // 20s, with less work done twice than 3500ms.
    EXPECT_EQ(found.fit[1].combination, 0u);
    EXPECT_EQ(found.fit[0].neighbours, 2u);
    EXPECT_GT(found.fit[0].singles.tried, 1'000u);
    EXPECT_FALSE(found.nearest);
}

TEST(SweepRecommendation, TakesNothingThatStandsOnTheEdge) {
    // 20 s does it, with 31 s; 22 s does not.
    const Recommendation found = recommended("worked_twice<=1, wait_p99<32s");
    EXPECT_EQ(found.promising, 1u);
    ASSERT_TRUE(found.nearest);
    EXPECT_EQ(found.nearest->fails, Candidate::Fails::beside_it);
    EXPECT_EQ(found.nearest->neighbour, "worker.idle_threshold=22s");
}

TEST(SweepRecommendation, NamesTheNearestWhereNoneIsFit) {
    const Recommendation found = recommended("worked_twice=0, wait_p99<30s");
    EXPECT_EQ(found.promising, 0u);
    EXPECT_TRUE(found.fit.empty());
    ASSERT_TRUE(found.nearest);
    EXPECT_EQ(found.nearest->combination, 0u);  // It misses one condition, the others both.
    EXPECT_EQ(found.nearest->fails, Candidate::Fails::as_measured);
}

TEST(SweepRecommendation, TriesEverySingleFaultWhereSomethingMustNeverHappen) {
    const Recommendation found = recommended("lost=0, wait_p99<40s");
    EXPECT_TRUE(found.fit.empty());
    ASSERT_TRUE(found.nearest);
    EXPECT_EQ(found.nearest->fails, Candidate::Fails::under_single_fault);
    // Without a republisher, whatever a server forgets is gone.
    EXPECT_THAT(found.nearest->singles.by, testing::Contains(FaultVariant::lose_server));
    EXPECT_EQ(recommended("lost=0, wait_p99<40s", found.nearest->singles.by).fit.size(), 2u);
}

}  // namespace sweep_test
}  // namespace redeliver::explore
