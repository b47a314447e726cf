#include "tester/campaign/time_estimate.h"

#include <gtest/gtest.h>

namespace redeliver::tester {
namespace {

TEST(Forecast, BeginsWithTheCostOfAllOperations) {
    Forecast forecast;
    forecast.set_total("POST /orders", Seconds(60));
    forecast.set_total("POST /refunds", Seconds(40));
    EXPECT_DOUBLE_EQ(forecast.left_after({}).count(), 100);
}

TEST(Forecast, FollowsTrialsThatTakeLongerThanExpected) {
    Forecast forecast;
    forecast.set_total("", Seconds(100));
    forecast.set_done("", Seconds(50));
    EXPECT_NEAR(forecast.left_after(Seconds(200)).count(), 200, 30);
    forecast.set_done("", Seconds(100));
    EXPECT_DOUBLE_EQ(forecast.left_after(Seconds(400)).count(), 0);
}

TEST(CostOfAFault, HasTheWholeOutageInRealTime) {
    const PlannedFault outage = {{"idle"}, Fault::long_outage};
    EXPECT_EQ(cost_of(outage, {.is_real_time = true}) - cost_of(outage, {}), timing::long_outage);
}

TEST(TimeUses, NameTheServiceAndWhatItSpendsTheTimeOn) {
    using std::chrono::seconds;
    const ServiceTimes services = {{"web", {.start = seconds(0), .idle = seconds(50)}},
                                   {"worker", {.start = seconds(9), .idle = seconds(0)}}};
    const std::vector<PlannedFault> kills = {{{"XACK", 1}, Fault::killed_before}};
    const std::vector<TimeUse> uses =
        time_uses(kills, {.start = seconds(10), .horizon = seconds(50)}, services);
    ASSERT_EQ(uses.size(), 2U);
    EXPECT_EQ(uses[0].service, "web");
    EXPECT_EQ(uses[0].purpose, TimeUse::Purpose::timers);
    EXPECT_NEAR(uses[0].share, 0.8, 0.01);
    EXPECT_EQ(uses[1].service, "worker");
    EXPECT_EQ(uses[1].purpose, TimeUse::Purpose::starts);
}

TEST(CostOfAFault, HasAStartOnlyIfItsProcessEnds) {
    const Pace pace = {.start = Seconds(10), .trial = Seconds(1)};
    const Step step = {.command = "XACK", .message = 1};
    const Seconds kill = cost_of(PlannedFault{step, Fault::killed_before}, pace);
    const Seconds error = cost_of(PlannedFault{step, Fault::answer_lost}, pace);
    EXPECT_DOUBLE_EQ((kill - error).count(), 10);
}

}  // namespace
}  // namespace redeliver::tester
