#include "tester/world/process/shared_time.h"

#include <algorithm>

#include "sim/ensure.h"
#include "tester/world/process/worker_clock.h"

namespace redeliver::tester {

Moment SharedTime::now() { return stands_ ? standing_ + ++readings_ : real_now() + drift_; }

std::chrono::system_clock::time_point SharedTime::time_of_day() {
    const Moment moment = stands_ ? standing_ : now();
    return std::chrono::system_clock::time_point(moment.time_since_epoch() + to_time_of_day_ +
                                                 ahead_);
}

void SharedTime::pass(Milliseconds time) {
    sim::ensure(stands_ && time > Milliseconds::zero(), "time that stands still moves forward");
    standing_ += time;
    for (WorkerClock* const clock : clocks_) {
        clock->follow();
        clock->wake_due();
    }
}

void SharedTime::set_ahead(Milliseconds ahead) {
    ahead_ = ahead;
    for (WorkerClock* const clock : clocks_) clock->end_jump();
}

void SharedTime::run() {
    if (!stands_) return;
    // No clock may go back, and a process may be a little ahead by its own readings.
    drift_ = std::max(now() + timing::free_cpu_time - real_now(), Elapsed::zero());
    stands_ = false;
    for (WorkerClock* const clock : clocks_) clock->follow();
}

void SharedTime::set_time_of_day(std::chrono::system_clock::time_point time) {
    sim::ensure(clocks_.empty(), "the time of day is set only while no process follows it");
    to_time_of_day_ += std::chrono::ceil<Milliseconds>(time - time_of_day());
}

void SharedTime::reset() {
    sim::ensure(clocks_.empty(), "time goes back only while no process follows it");
    const Moment machine = real_now();
    standing_ = std::chrono::floor<Milliseconds>(machine);
    to_time_of_day_ = std::chrono::ceil<Milliseconds>(
        std::chrono::system_clock::now().time_since_epoch() - machine.time_since_epoch());
    readings_ = drift_ = ahead_ = {};
}

}  // namespace redeliver::tester
