#pragma once

#include <chrono>
#include <vector>

#include "tester/durations.h"

namespace redeliver::tester {

class WorkerClock;

/// The time of all workers of one runner, by which a trial also measures its own waits.
///
/// It stands still unless `pass` moves it, so that a slow machine changes nothing. Where a program
/// cannot follow such a clock, it runs with the machine's. Jumps come on top in both cases.
class SharedTime {
public:
    SharedTime() { reset(); }
    SharedTime(const SharedTime&) = delete;
    SharedTime& operator=(const SharedTime&) = delete;

    /// Without the jumps. No two readings are equal, so a moment can stand for an event.
    Moment now();
    /// What the workers' clocks show.
    std::chrono::system_clock::time_point time_of_day();
    bool stands() const { return stands_; }
    /// The sum of all jumps.
    Milliseconds ahead() const { return ahead_; }

    /// Only while it stands. Wakes the threads whose waits have timed out.
    void pass(Milliseconds time);
    void set_ahead(Milliseconds ahead);
    /// From now on it runs with the machine's clock.
    void run();
    /// Goes back to the machine's time. No process may have a clock.
    void reset();
    /// No process may have a clock.
    void set_time_of_day(std::chrono::system_clock::time_point time);

private:
    friend class WorkerClock;

    bool stands_ = true;
    /// While it stands. It is a whole number of milliseconds, so that timers fall due in the same
    /// order in every run.
    Moment standing_{};
    /// The readings so far, of a nanosecond each.
    Elapsed readings_{};
    /// While it runs: how far it is ahead of the machine's clock.
    Elapsed drift_{};
    Milliseconds ahead_{0};
    /// From the monotonic clock to the time of day.
    Milliseconds to_time_of_day_{0};
    std::vector<WorkerClock*> clocks_;
};

}  // namespace redeliver::tester
