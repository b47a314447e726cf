#pragma once

#include <cstdint>

#include "tester/durations.h"

namespace redeliver::tester {

/// The time that a worker's work must take while its clock stands still.
///
/// Short work is free, so that trials do not depend on the speed of the processor. Longer work is
/// paid in full, so that it counts against timeouts. Time that passes anyway is a payment too.
class CpuAccount {
public:
    void add_work(Elapsed time) { owed_ += time; }
    /// A request that the worker has sent before, and that gets it nowhere.
    void add_poll();
    /// Call it after each look at the worker.
    void update(bool is_awake, Elapsed free_time);
    void pay(Elapsed time);

    /// Whether time passes although the worker has not gone to sleep.
    bool is_paying() const { return is_paying_; }
    /// What must pass now.
    Milliseconds due() const;

private:
    Elapsed owed_{};
    bool is_paying_ = false;
    /// Since it last slept.
    std::uint32_t polls_ = 0;
};

}  // namespace redeliver::tester
