// The workers' time: when it stands still, and what moves it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <optional>
#include <string>
#include <thread>

#include "tester/trial/decide/cpu_account.h"
#include "tester/world/process/child.h"
#include "tester/world/process/go_clock.h"
#include "tester/world/process/shell_command.h"
#include "tester/world/process/worker_clock.h"
#include "tests/source_root.h"

namespace redeliver::tester {
namespace time_test {

using namespace std::chrono_literals;

std::string timed_waits() { return house::source_root() / "tests/tester/timed_waits.py"; }

/// A Python program on a clock that only the test moves.
class StandingClock : public testing::Test {
protected:
    void start(const std::string& code) {
        child.emplace(Child::Command{.words = {"python3", "-u", "-c", "import time\n" + code},
                                     .environment = clock.environment()});
        settle();
    }

    void start_waits(const std::string& arguments) {
        start("import runpy, sys\nsys.argv += '" + arguments + "'.split()\nrunpy.run_path('" +
              timed_waits() + "'); time.sleep(7)");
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

TEST_F(StandingClock, EndsEveryReplacedWaitAtItsTime) {
    start_waits("1000");
    EXPECT_EQ(pass(999s), "");
    EXPECT_EQ(pass(2s), "done\n");
}

TEST_F(StandingClock, NoticesTheWaitsThatItDoesNotReplace) {
    for (const std::string name : {"aio_suspend", "epoll_pwait2", "recvmmsg", "sigtimedwait"}) {
        start_waits("1000 " + name);
        EXPECT_THAT(clock.why_left_behind(child->processes().back(), false),
                    testing::StartsWith("waits in"))
            << name;
    }
}

TEST_F(StandingClock, WaitsHaveTheSameResultsWithoutIt) {
    for (const std::string& preload : {std::string(), clock.environment().at("LD_PRELOAD")}) {
        const Child::Command command = {.words = {"python3", timed_waits(), "0.01"},
                                        .environment = {{"LD_PRELOAD", preload}}};
        EXPECT_EQ(run_program(command, "the waits", 60s, [] {}).text, "done\n") << preload;
    }
}

TEST_F(StandingClock, AllowsGettimeofdayWithoutATime) {
    start("import ctypes\nprint(ctypes.CDLL(None).gettimeofday(None, None)); time.sleep(7)");
    EXPECT_EQ(child->read_output(), "0\n");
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

TEST_F(StandingClock, SeesAThreadRunThatHasReplacedAnother) {
    start(
        "from threading import *\ndef spin():\n  while True: pass\n"
        "old = Thread(target=time.sleep, args=[1]); old.start(); old.join()\n"
        "Thread(target=spin).start(); Event().wait()");
    time.pass(2s);
    const auto before = child->threads().cpu_time();
    while (child->threads().cpu_time() < before + 50ms)
        ASSERT_TRUE(child->threads().look().runs || clock.wake_due());
}

TEST_F(StandingClock, SeesAThreadRunThatAnotherHasWoken) {
    start(
        "from threading import *\ngo = Event()\n"
        "Thread(target=lambda: go.wait() and print(sum(range(10**6)))).start()\n"
        "time.sleep(5); go.set(); time.sleep(7)");
    EXPECT_EQ(pass(1s), "");
    EXPECT_EQ(pass(5s), "499999500000\n");
}

TEST_F(StandingClock, RingsAnAlarmUnlessItIsSetAnew) {
    start(
        "import signal\nsignal.signal(signal.SIGALRM, lambda *_: print('ring'))\n"
        "signal.alarm(60); time.sleep(49); print(signal.alarm(60)); time.sleep(900)");
    EXPECT_EQ(pass(50s), "10\n");
    EXPECT_EQ(pass(59s), "");
    EXPECT_EQ(pass(2s), "ring\n");
    EXPECT_EQ(pass(100s), "");
}

TEST_F(StandingClock, RepeatsAnIntervalTimer) {
    start(
        "from signal import *\nsignal(SIGALRM, lambda *_: print(round(getitimer(0)[0])))\n"
        "setitimer(0, 100, 20)\nwhile True: pause()");
    EXPECT_EQ(pass(101s), "19\n");
    EXPECT_EQ(pass(22s), "17\n");
}

TEST_F(StandingClock, KeepsAnAlarmAcrossExecButNotAcrossFork) {
    // The clock runs alarms on a thread, and since 3.12 Python warns of a fork beside any thread.
    start(
        "import os, signal, sys, warnings\nwarnings.simplefilter('ignore', DeprecationWarning)\n"
        "signal.alarm(60); time.sleep(1)\nif os.fork(): os.wait()\n"
        "code = 'import signal; print(signal.alarm(0))'\n"
        "os.execv(sys.executable, [sys.executable, '-c', code])");
    EXPECT_EQ(pass(10s), "0\n50\n");
}

TEST_F(StandingClock, FiresAPosixTimerAndCountsItsOverruns) {
    start(
        "import signal\nfrom ctypes import *\nc, id = CDLL(None), c_void_p()\n"
        "signal.signal(signal.SIGALRM, lambda *_: print(c.timer_getoverrun(id)))\n"
        "c.timer_create(1, None, byref(id))\n"
        "c.timer_settime(id, 0, (c_long * 4)(10, 0, 100, 0), None)\n"
        "signal.pause(); c.timer_delete(id); signal.pause()");
    EXPECT_EQ(pass(99s), "");
    EXPECT_EQ(pass(22s), "2\n");
    EXPECT_EQ(clock.next_deadline(), std::nullopt);
}

TEST_F(StandingClock, FiresATimerfdAtATimeOfDay) {
    start(
        "import os\nfrom ctypes import *\nc = CDLL(None); file = c.timerfd_create(0, 0)\n"
        "c.timerfd_settime(file, 1, (c_long * 4)(0, 0, int(time.time()) + 100, 0), None)\n"
        "print(sum(os.read(file, 8))); time.sleep(7)");
    EXPECT_EQ(pass(98s), "");
    EXPECT_EQ(pass(3s), "1\n");
    EXPECT_FALSE(clock.has_kernel_timers());
}

TEST_F(StandingClock, TellsPollsFromSchedules) {
    start("for seconds in 1, 15, 15, 15, 29.99, 0.42, 3600: time.sleep(seconds)");
    for (const bool is_schedule : {false, true, false, false, true, true, true}) {
        EXPECT_EQ(clock.next_deadline(ClockPage::Wait::Purpose::schedule).has_value(), is_schedule);
        pass(30s);
    }
    EXPECT_EQ(clock.deadlines_longer_than(3599s).size(), 1U);
}

TEST_F(StandingClock, TakesRandomTimeoutsForPolls) {
    start("for seconds in 5.11, 7.83, 6.47, 5.29, 6.65, 7.93, 5.55: time.sleep(seconds)");
    for (int i = 0; i < 6; ++i) pass(10s);
    EXPECT_TRUE(clock.next_deadline(ClockPage::Wait::Purpose::poll));
}

TEST_F(StandingClock, WakesAParentOnlyAfterItsLateChild) {
    start(
        "import os\nname, seconds = ('parent', 1) if os.fork() else ('child', 3)\n"
        "time.sleep(seconds); print(name); time.sleep(900)");
    clock.postpone_parents(100s, child->threads());
    EXPECT_EQ(pass(100s), "child\n");
    EXPECT_EQ(pass(2s), "parent\n");
}

TEST(SystemCall, MayTimeOutUnlessItIsKnownToBeEndless) {
    const auto call = [](long number, const char* rest = " 0x3 0x0 0x0 0x0 0x0 0x0 0x7ffd 0x7f01") {
        return SystemCall(std::to_string(number) + rest);
    };
    EXPECT_FALSE(call(SYS_read).may_time_out());
    EXPECT_FALSE(call(SYS_ppoll).may_time_out());
    EXPECT_FALSE(call(-1, " 0x7ffd 0x7f01").may_time_out());
    EXPECT_TRUE(call(SYS_io_uring_enter).may_time_out());
    EXPECT_FALSE(call(SYS_io_uring_enter, " 0x3 0x0 0x0 0x0 0x0 0x0 0x0 0x0\n").may_time_out());
    EXPECT_EQ(call(SYS_io_uring_enter).name(), "io_uring_enter");
    EXPECT_TRUE(call(999).may_time_out());
    EXPECT_EQ(call(999).name(), "system call 999");
}

/// The clock can be installed in any child, so this needs no Go compiler.
TEST(GoClock, TakesARunningThreadForATimerThatHasJustFired) {
    const pid_t process = ::fork();
    ASSERT_GE(process, 0);
    if (process == 0)
        for (const volatile bool spins = true; spins;) {}
    const std::optional<GoClock> clock = GoClock::install(process, {});
    if (clock) {
        // The child may still be stopped, because the installation has only just let it go on.
        for (int i = 0; i < 5000 && !clock->is_working(); ++i) std::this_thread::sleep_for(1ms);
        EXPECT_TRUE(clock->is_working());
        EXPECT_EQ(clock->next_deadline(), 0ms);
    }
    ::kill(process, SIGKILL);
    ::waitpid(process, nullptr, 0);
    if (!clock) GTEST_SKIP() << "this system does not let redeliver set the clock of Go";
    EXPECT_FALSE(clock->is_working());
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
