#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/process/go_clock.h"
#include "tester/process/memory_file.h"
#include "tester/process/peers.h"
#include "tester/process/worker_clock_page.h"

namespace redeliver::tester {

/// The clock of one worker and of every process that it starts. It runs at the machine's speed, and
/// can be set ahead. The worker must be started with `environment()`.
class WorkerClock {
public:
    using Duration = std::chrono::nanoseconds;

    /// Throws NotTestable.
    explicit WorkerClock(Duration ahead);

    std::map<std::string, std::string> environment() const;
    /// Lets a Go process of this worker follow the clock, if the system allows that.
    void add_go_process(pid_t process);
    bool has_go_process() const { return !go_clocks_.empty(); }
    bool has_tried(pid_t process) const;
    /// Why this process does not follow the clock. Empty if it does.
    std::string why_ignored_by(pid_t process) const;
    /// The same for a worker that has followed the clock so far, and may have begun a wait that the
    /// clock does not know. A worker that `awaits_reply` is rightly blocked on a socket.
    std::string why_left_behind(pid_t process, bool awaits_reply) const;
    /// Where the processes with the preloaded library have connected.
    std::set<Peer> peers() const;
    /// Whether the worker has set timers that `set_ahead` does not bring forward.
    bool has_kernel_timers() const { return page_.has_kernel_timers; }

    /// Moves the clock, so that no reply reaches the worker at the old time. Threads that poll for
    /// replies go on at `set_ahead` with this time, and waits time out at `release_timeouts`.
    void prepare_for(Duration ahead);
    void set_ahead(Duration ahead);
    void release_timeouts();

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
    std::vector<GoClock> go_clocks_;
    std::vector<pid_t> tried_;
};

}  // namespace redeliver::tester
