// Lag over time and the drain time, on histories that are short enough to work out by hand.

#include "properties/delivery/lag.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <vector>

#include "properties/chat/traffic.h"
#include "properties/delivery/strain.h"
#include "tests/properties/story.h"

namespace redeliver::properties {
namespace lag_test {

using namespace std::chrono_literals;
using namespace story;
using model::Meaning;

std::vector<std::uint64_t> peaks_of(const LagCurve& curve) {
    return {curve.peaks().begin(), curve.peaks().end()};
}

TEST(LagCurve, CarriesTheLagThroughBucketsWithoutAChange) {
    LagCurve curve;
    curve.set(sim::at(1100us), 5);
    curve.set(sim::at(1200us), 2);
    curve.set(sim::at(4500us), 1);
    EXPECT_THAT(peaks_of(curve), testing::ElementsAre(0, 5, 2, 2, 2));
    EXPECT_EQ(curve.peak_between(0ms, 1ms), 0U);
    EXPECT_EQ(curve.peak_between(1900us, 3ms), 5U);
    EXPECT_EQ(curve.peak_between(5ms, 1h), 1U);
}

TEST(LagCurve, KeepsAShortSpikeOfALongTrialInBoundedMemory) {
    LagCurve curve;
    for (int second = 0; second < 3'600; ++second) {
        if (second == 1'000) curve.set(sim::at(1s * second), 900);
        curve.set(sim::at(1s * second), 3);
    }
    EXPECT_EQ(curve.bucket_width(), 16'384ms);  // Half of it would need 440 buckets.
    std::vector<std::uint64_t> expected(220, 3);
    expected[1'000s / 16'384ms] = 900;
    EXPECT_EQ(peaks_of(curve), expected);
}

TEST(LagCurve, AddsUpToTheSameInAnyOrder) {
    std::array<LagCurve, 4> curves;  // The last one stays empty.
    curves[0].set(sim::at(3ms), 2);
    curves[1].set(sim::at(1s), 7);
    curves[1].set(sim::at(2s), 0);
    curves[2].set(sim::at(9s), 4);
    curves[2].set(sim::at(10s), 0);
    std::vector<std::uint64_t> expected(157, 2);  // Buckets of 64 ms.
    std::fill(expected.begin() + 15, expected.begin() + 32, 7);
    std::fill(expected.begin() + 140, expected.end(), 4);
    std::array<std::size_t, 4> order = {0, 1, 2, 3};
    for (bool has_next = true; has_next; has_next = std::ranges::next_permutation(order).found) {
        LagCurve sum;
        for (const std::size_t each : order) sum.add(curves.at(each));
        EXPECT_EQ(peaks_of(sum), expected);
        EXPECT_EQ(sum.last(), 2U);
    }
}

/// Shows a history to the meter for any broker, and to that of chat. Step n happens after n
/// seconds.
std::array<Strain, 2> measured(std::vector<Step> steps) {
    static constexpr auto infos = std::to_array<model::StepInfo>(
        {{.kind = model::Added::kind, .name = "Added", .meaning = Meaning::published},
         {.kind = model::Delivered::kind, .name = "Delivered", .meaning = Meaning::delivered},
         {.kind = model::Claimed::kind, .name = "Claimed", .meaning = Meaning::delivered},
         {.kind = model::Acknowledged::kind, .name = "Acknowledged", .meaning = Meaning::settled},
         {.kind = model::PendingDropped::kind, .name = "Dropped", .meaning = Meaning::dropped}});
    model::StepTable kinds;
    kinds.add(infos);
    DeliveryMeter any(kinds);
    Traffic chat;
    for (const Step& each : history(std::move(steps))) {
        if (sim::contains(any.observes(), each.kind)) any.observe(each);
        if (sim::contains(chat.observes(), each.kind)) chat.observe(each);
    }
    return {any.conclude(), chat.conclude()};
}

TEST(Lag, DrainsFromTheLastNewMessageAndNotFromARetry) {
    for (const Strain& strain : measured(
             {added(run(1), 1), added(run(2), 2), delivered(run(1), 1, worker_1), added(run(1), 3),
              acknowledged(run(1), 1, worker_1), delivered(run(2), 2, worker_1),
              dropped_pending(run(2), 2, worker_1, model::PendingDropped::Cause::consumer_deleted),
              delivered(run(1), 3, worker_1), acknowledged(run(1), 3, worker_1),
              acknowledged(run(1), 3, worker_1)})) {
        std::vector<std::uint64_t> lags(11);
        for (std::size_t second = 0; second < lags.size(); ++second) {
            const sim::Duration middle = 1s * static_cast<int>(second) + 500ms;
            lags[second] = strain.lag.peak_between(middle, middle + 1us);
        }
        EXPECT_THAT(lags, testing::ElementsAre(0, 1, 2, 2, 3, 2, 2, 1, 1, 0, 0));
        EXPECT_EQ(strain.backlog, 3U);
        EXPECT_EQ(strain.drains.percentile(100), 7s);
    }
}

TEST(Lag, NeverDrainsWhileAMessageIsUnsettled) {
    for (const Strain& strain : measured({added(run(1), 1), delivered(run(1), 1, worker_1)})) {
        EXPECT_EQ(strain.lag.last(), 1U);
        EXPECT_EQ(strain.drains.unanswered(), 1U);
    }
}

TEST(Lag, CountsADroppedMessageAgainWhenItIsDeliveredAfterAll) {
    for (const Strain& strain : measured(
             {added(run(1), 1), delivered(run(1), 1, worker_1),
              dropped_pending(run(1), 1, worker_1, model::PendingDropped::Cause::group_destroyed),
              delivered(run(1), 1, worker_2), acknowledged(run(1), 1, worker_2)}))
        EXPECT_EQ(strain.drains.percentile(100), 4s);
}

TEST(Lag, HasNoDrainTimeWithoutMessages) {
    for (const Strain& strain : measured({crashed(worker_1)}))
        EXPECT_EQ(strain.drains.messages(), 0U);
}

TEST(HeldMessages, ACrashFindsWhatWasDeliveredLongBeforeIt) {
    std::vector<Step> steps;
    for (std::uint32_t number = 1; number <= 500; ++number) {
        steps.insert(steps.end(),
                     {added(run(number), number), delivered(run(number), number, worker_1)});
        if (number % 100 != 1)
            steps.insert(steps.end(),
                         {replied(run(number)), acknowledged(run(number), number, worker_1)});
    }
    steps.insert(steps.end(), {claimed(run(101), 101, worker_1, worker_2), crashed(worker_1),
                               claimed(run(1), 1, worker_1, worker_2), replied(run(1))});
    for (const Strain& strain : measured(steps)) {
        EXPECT_EQ(strain.interrupted, 4U);
        EXPECT_EQ(strain.recoveries.unanswered(), 3U);
    }
}

TEST(HeldMessages, DoNotGrowWithTheDeliveries) {
    HeldMessages held;
    for (std::uint32_t number = 2; number < 10'000; ++number)
        for (const Subject message : {run(1), run(number)})
            held.add(worker_1, message, [](Subject each) { return each == run(1); });
    const std::vector<Subject> left = held.take(worker_1);
    EXPECT_LT(left.size(), 100U);
    EXPECT_THAT(left, testing::Contains(run(1)));
    EXPECT_TRUE(held.take(worker_1).empty());
}

}  // namespace lag_test
}  // namespace redeliver::properties
