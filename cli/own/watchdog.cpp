#include "cli/own/watchdog.h"

#include <sys/resource.h>
#include <sys/time.h>

#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>

#include "sim/process.h"
#include "sim/world.h"

namespace redeliver::own {

namespace {

constexpr int seconds_between_looks = 2;
constexpr int enough_looks = 3;

/// The simulated process that was running at the last CPU timer tick, and the event count then.
const sim::Process* seen = nullptr;
std::uint64_t seen_in = 0;

void look(int) {
    const sim::Process* const who = sim::Process::current();
    const std::uint64_t event = who == nullptr ? 0 : who->world().loop().events();
    if (who != nullptr && who == seen && event == seen_in) {
        std::fprintf(stderr,
                     "%.*s has computed for %d s without blocking. Look for a busy loop that never "
                     "sleeps or sends a request.\n",
                     static_cast<int>(who->name().size()), who->name().data(),
                     seconds_between_looks);
        std::_Exit(70);
    }
    seen = who;
    seen_in = event;
}

/// The program's CPU time and its number of voluntary context switches, from getrusage().
struct Pulse {
    std::int64_t computed_us = 0;
    long waits = 0;

    static Pulse now() {
        rusage usage{};
        getrusage(RUSAGE_SELF, &usage);
        const auto micros = [](const timeval& time) {
            return std::int64_t{time.tv_sec} * 1'000'000 + time.tv_usec;
        };
        return {micros(usage.ru_utime) + micros(usage.ru_stime), usage.ru_nvcsw};
    }
};

/// The simulated process that was running at the last real-time tick, and the event count then.
const sim::Process* sleeper = nullptr;
std::uint64_t asleep_in = 0;
Pulse last_pulse;
int sleepy_looks = 0;

/// Detects an actor that is blocked in a real wait: the program sleeps voluntarily and uses almost
/// no CPU for several ticks. A program that is stopped by a debugger or starved of CPU does not
/// count.
void look_for_sleepers(int) {
    const sim::Process* const who = sim::Process::current();
    const std::uint64_t event = who == nullptr ? 0 : who->world().loop().events();
    const Pulse pulse = Pulse::now();
    constexpr std::int64_t next_to_nothing_us = 20'000;
    const bool is_asleep = who != nullptr && who == sleeper && event == asleep_in &&
                           pulse.waits > last_pulse.waits &&
                           pulse.computed_us - last_pulse.computed_us < next_to_nothing_us;
    sleepy_looks = is_asleep ? sleepy_looks + 1 : 0;
    if (sleepy_looks == enough_looks) {
        std::fprintf(stderr,
                     "%.*s has waited for %d s for something outside the simulation, which blocks "
                     "all actors. Look for a std::future, a semaphore or a socket.\n",
                     static_cast<int>(who->name().size()), who->name().data(),
                     seconds_between_looks * enough_looks);
        std::_Exit(70);
    }
    sleeper = who;
    asleep_in = event;
    last_pulse = pulse;
}

void set_timers(int seconds) {
    const itimerval every{.it_interval = {seconds, 0}, .it_value = {seconds, 0}};
    setitimer(ITIMER_VIRTUAL, &every, nullptr);
    setitimer(ITIMER_REAL, &every, nullptr);
}

}  // namespace

Watchdog::Watchdog() {
    std::signal(SIGVTALRM, look);
    std::signal(SIGALRM, look_for_sleepers);
    set_timers(seconds_between_looks);
}

Watchdog::~Watchdog() {
    set_timers(0);
    std::signal(SIGVTALRM, SIG_DFL);
    std::signal(SIGALRM, SIG_DFL);
}

}  // namespace redeliver::own
