#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "bridge/system/memory_file.h"
#include "bridge/system/worker_clock_page.h"

namespace redeliver::bridge {

/// The clock of one worker and of every process that it starts. It runs at the machine's speed, and
/// can be set ahead. The worker must be started with `environment()`.
class WorkerClock {
public:
    using Duration = std::chrono::nanoseconds;

    /// Throws NotTestable.
    explicit WorkerClock(Duration ahead);

    std::map<std::string, std::string> environment() const;
    /// Why this process does not follow the clock. Empty if it does.
    std::string why_ignored_by(pid_t process) const;
    /// Whether the worker has set timers that `set_ahead` does not bring forward.
    bool has_kernel_timers() const { return page_.has_kernel_timers; }

    /// Keeps the worker's waits from returning until `set_ahead`.
    void hold() { page_.is_moving = true; }
    /// Wakes the threads whose waits time out.
    void set_ahead(Duration ahead);

    /// The time until the first of the worker's waits times out. It is negative if a thread has yet
    /// to notice its deadline.
    std::optional<Duration> next_deadline() const;
    /// Forgets deadlines that have passed. Call it when their threads must be gone.
    void forget_overdue();

private:
    Duration until(const ClockPage::Wait& wait) const;
    bool is_waiting(pid_t thread) const;

    MemoryFile file_;
    ClockPage& page_;
};

}  // namespace redeliver::bridge
