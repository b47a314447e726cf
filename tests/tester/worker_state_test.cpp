#include "tester/trial/decide/worker_state.h"

#include <gtest/gtest.h>

namespace redeliver::tester {
namespace worker_state_test {

using namespace std::chrono_literals;

constexpr Moment start = Moment() + 1h;

/// It has connected and had a reply at `start`.
WorkerState worker_with(model::DeliveryStyle style) {
    WorkerState worker;
    worker.style = style;
    worker.state = WorkerState::State::working;
    worker.connected = worker.heard = start;
    return worker;
}

TEST(WorkerState, HoldsUpTurnsUntilItShowsARequestOrIsSilentForLong) {
    WorkerState worker = worker_with({.is_tracked = true});
    worker.in_hand[1] = {};
    EXPECT_TRUE(worker.owes_request(start + 1ms, true));
    EXPECT_FALSE(worker.owes_request(start + 3ms, true));
    EXPECT_TRUE(worker.owes_request(start + 300ms, false));
    EXPECT_FALSE(worker.owes_request(start + 301ms, false));
    worker.in_hand.clear();
    EXPECT_FALSE(worker.owes_request(start + 11ms, false)) << "it sleeps between polls";
    EXPECT_FALSE(worker_with({.has_groups = true}).owes_request(start + 3ms, false));
}

TEST(WorkerState, IsNotIdleBetweenTwoBlockingReads) {
    WorkerState worker = worker_with({});
    worker.repeats = 2;
    worker.last_waiting = start;
    EXPECT_FALSE(worker.is_idle(start + 999ms));
    EXPECT_TRUE(worker.is_idle(start + 1s));
}

TEST(WorkerState, HasStartedWhenItPollsUnlessItMustJoinAGroup) {
    WorkerState worker = worker_with({.is_tracked = true});
    worker.repeats = 3;
    EXPECT_EQ(start_of_consumer(worker, start + 300ms), Start::not_yet);
    EXPECT_EQ(start_of_consumer(worker, start + 301ms), Start::done);
    worker.style.has_groups = true;
    EXPECT_EQ(start_of_consumer(worker, start + 1min), Start::not_yet);
}

TEST(WorkerState, ALibraryOrAProducerHasStartedWhenItHasGoneQuiet) {
    const WorkerState worker = worker_with({});
    EXPECT_EQ(start_of_consumer(worker, start + 2s), Start::not_yet);
    EXPECT_EQ(start_of_consumer(worker, start + 3s), Start::unless_it_runs);
    EXPECT_EQ(start_of_producer(worker, start + 500ms, true), Start::unless_it_runs);
    EXPECT_EQ(start_of_producer(worker, start + 500ms, false), Start::not_yet);
}

TEST(WorkerState, TheClockJumpsPastAWorkerThatNeverSleeps) {
    const auto jumps = [](model::DeliveryStyle style, const Wakefulness& awake) {
        WorkerState worker = worker_with(style);
        return may_jump_past(worker, awake, {});
    };
    EXPECT_FALSE(jumps({}, {.waited = 1250ms}));
    EXPECT_TRUE(jumps({}, {.waited = 1251ms}));
    EXPECT_TRUE(jumps({}, {.waited = 21ms, .is_polling = true}));
    EXPECT_TRUE(jumps({}, {.waited = 251ms, .is_outage = true}));
    EXPECT_FALSE(jumps({.has_groups = true}, {.waited = 2s}));
    EXPECT_FALSE(jumps({.has_groups = true}, {.waited = 21ms, .is_polling = true}));
}

TEST(WorkerState, BlamesAJumpThreeTimesAndShortensItEachTime) {
    WorkerState worker = worker_with({});
    Shortcuts shortcuts;
    EXPECT_FALSE(blames_jump(worker, shortcuts));
    worker.overshoot = 8s;
    for (const Milliseconds limit : {4s, 2s, 1s}) {
        EXPECT_TRUE(blames_jump(worker, shortcuts));
        EXPECT_EQ(shortcuts.longest_jump, limit);
    }
    EXPECT_FALSE(blames_jump(worker, shortcuts));
}

}  // namespace worker_state_test
}  // namespace redeliver::tester
