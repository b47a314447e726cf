// The workers' time: when it stands still, and what moves it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <optional>
#include <string>
#include <thread>

#include "tester/decide/cpu_account.h"
#include "tester/process/child.h"
#include "tester/process/worker_clock.h"

namespace redeliver::tester {
namespace time_test {

using namespace std::chrono_literals;

/// A Python program on a clock that only the test moves.
class StandingClock : public testing::Test {
protected:
    void start(const std::string& code) {
        child.emplace(Child::Command{.words = {"python3", "-u", "-c", "import time\n" + code},
                                     .environment = clock.environment()});
        settle();
    }

    /// Returns when all threads sleep.
    void settle() {
        while (child->threads().look().runs || clock.wake_due()) std::this_thread::sleep_for(1ms);
    }

    std::string pass(Milliseconds length) {
        time.pass(length);
        settle();
        return child->read_output();
    }

    SharedTime time;
    WorkerClock clock{time, {}};
    std::optional<Child> child;
};

TEST_F(StandingClock, EndsASleepAtItsTimeAndNoSooner) {
    start("time.sleep(3600); print('awake'); time.sleep(7)");
    EXPECT_EQ(std::chrono::round<std::chrono::seconds>(clock.next_deadline().value()), 3600s);
    EXPECT_EQ(pass(3599s), "");
    EXPECT_EQ(pass(1100ms), "awake\n");
    EXPECT_EQ(std::chrono::round<std::chrono::seconds>(clock.next_deadline().value()), 7s);
}

TEST_F(StandingClock, IgnoresTheMachinesClock) {
    start("time.sleep(0.01); print('awake'); time.sleep(7)");
    std::this_thread::sleep_for(200ms);
    settle();
    EXPECT_EQ(child->read_output(), "");
}

TEST_F(StandingClock, MovesForALoopThatSpinsOnIt) {
    start("end = time.time() + 0.02\nwhile time.time() < end: pass\nprint('done'); time.sleep(7)");
    EXPECT_EQ(child->read_output(), "done\n");
}

TEST_F(StandingClock, WakesAThreadThatBlocksAllSignals) {
    start(
        "import signal, threading\n"
        "signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())\n"
        "threading.Event().wait(5); print('awake'); time.sleep(7)");
    time.pass(6s);
    // The signal has made the thread runnable, so no look can find it in its old wait.
    while (child->threads().look().runs) std::this_thread::sleep_for(100us);
    EXPECT_EQ(child->read_output(), "awake\n");
}

TEST_F(StandingClock, KnowsWhetherItSeesEveryTimer) {
    start("import signal\ntime.sleep(1); signal.sigtimedwait([signal.SIGUSR1], 100)");
    // A wait begins again after each slice, and a look may fall between two.
    const auto has_unknown_timer = [&] {
        constexpr int looks = 5;
        for (int i = 0; i < looks; ++i)
            if (settle(); !clock.has_unknown_timer(child->threads())) return false;
        return true;
    };
    EXPECT_FALSE(has_unknown_timer());
    pass(2s);
    EXPECT_TRUE(has_unknown_timer());
}

TEST_F(StandingClock, SeesAThreadOfANewChildRun) {
    start(
        "import os\ntime.sleep(1)\nif os.fork() == 0:\n  print('forked')\n  while True: pass\n"
        "time.sleep(7)");
    time.pass(2s);
    for (std::string output; output != "forked\n"; output += child->read_output())
        ASSERT_TRUE(child->threads().look().runs);
    const auto before = child->threads().cpu_time();
    while (child->threads().cpu_time() < before + 20ms) ASSERT_TRUE(child->threads().look().runs);
    child->signal(SIGSTOP);
    while (child->threads().look().runs) std::this_thread::sleep_for(1ms);
    EXPECT_TRUE(child->threads().look().is_stopped);
}

TEST(CpuAccount, LetsShortWorkTakeNoTime) {
    CpuAccount account;
    account.add_work(99ms);
    account.update(true, 100ms);
    EXPECT_FALSE(account.is_paying());
    EXPECT_EQ(account.due(), 0ms);
}

TEST(CpuAccount, ChargesLongWorkInFullEvenIfItIsOver) {
    CpuAccount account;
    account.add_work(3s);
    account.update(false, 100ms);
    EXPECT_EQ(account.due(), 3s);
    account.pay(2950ms);
    account.update(false, 100ms);
    EXPECT_EQ(account.due(), 50ms);
    account.pay(50ms);
    account.update(false, 100ms);
    EXPECT_FALSE(account.is_paying());
}

TEST(CpuAccount, AddsUpShortWorkThatComesWithoutAPause) {
    CpuAccount account;
    for (int i = 0; i < 3; ++i) {
        account.pay(2ms);
        account.add_work(40ms);
        account.update(false, 100ms);
    }
    EXPECT_EQ(account.due(), 116ms);
}

TEST(CpuAccount, LetsTimePassForAWorkerThatPollsWithoutAPause) {
    CpuAccount account;
    for (int i = 0; i < 20; ++i) account.add_poll();
    account.update(true, 100ms);
    EXPECT_FALSE(account.is_paying());
    for (int i = 0; i < 10; ++i) account.add_poll();
    account.update(true, 100ms);
    EXPECT_EQ(account.due(), 2ms);
}

}  // namespace time_test
}  // namespace redeliver::tester
