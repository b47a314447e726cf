#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/world/process/go_clock.h"
#include "tester/world/process/memory_file.h"
#include "tester/world/process/peers.h"
#include "tester/world/process/shared_time.h"
#include "tester/world/process/system_call.h"
#include "tester/world/process/thread_watch.h"
#include "tester/world/process/worker_clock_page.h"

namespace redeliver::tester {

/// The clock of one worker and of every process that it starts. It shows the shared time. The
/// worker must be started with `environment()`.
class WorkerClock {
public:
    using Duration = std::chrono::nanoseconds;

    /// It shows `lead` more until the shared time has caught up. Throws NotTestable.
    WorkerClock(SharedTime& time, Duration lead);
    ~WorkerClock();
    WorkerClock(const WorkerClock&) = delete;
    WorkerClock& operator=(const WorkerClock&) = delete;

    std::map<std::string, std::string> environment() const;
    /// Lets a Go process of this worker follow the clock, if the system allows that.
    void add_go_process(pid_t process);
    bool has_go_process() const { return !go_clocks_.empty(); }
    bool has_tried(pid_t process) const;
    /// Why this process does not follow the clock, as the rest of a sentence that begins with its
    /// name. Empty if it does.
    std::string why_ignored_by(pid_t process) const;
    /// The same for a worker that has followed the clock so far, and may have begun a wait that the
    /// clock does not know. A worker that `awaits_reply` is rightly blocked on a socket.
    std::string why_left_behind(pid_t process, bool awaits_reply) const;
    /// Whether one of these sleeping threads may wake up at a time that this clock does not know.
    bool has_unknown_timer(ThreadWatch& threads) const;
    /// Where the processes with the preloaded library have connected.
    std::set<Peer> peers() const;
    std::size_t peer_count() const { return page_.peer_count; }
    /// How often they have tried to connect to this port.
    std::uint32_t connects(std::uint16_t port) const {
        return page_.connects[port % page_.connects.size()];
    }
    std::uint64_t file_changes() const { return page_.file_changes; }
    std::uint64_t program_starts() const { return page_.program_starts; }
    /// Whether the worker has set timers that no jump can bring forward.
    bool has_kernel_timers() const { return page_.has_kernel_timers; }

    /// Takes over the shared time, apart from its jumps.
    void follow();
    /// Signals the threads whose waits have timed out, and returns whether there are any.
    bool wake_due();

    /// Call it before a jump. A parent may watch its children's heartbeats. If the jump makes a
    /// child late, the parent's polls are put off until the child has had time to catch up.
    void postpone_parents(Duration jump, const ThreadWatch& threads);
    /// Whether such a poll must not be put off again.
    bool is_catching_up() const;

    /// Begins a jump, so that no reply reaches the worker at the old time. Threads that poll for
    /// replies go on at `end_jump`, and waits time out at `release_timeouts`.
    void prepare_for(Duration ahead);
    void end_jump();
    void release_timeouts();

    /// The shared time until the first of the worker's waits times out.
    std::optional<Duration> next_deadline() const;
    /// The same for the waits with this purpose.
    std::optional<Duration> next_deadline(ClockPage::Wait::Purpose purpose) const;
    /// The same for each wait that began with a timeout of more than `length`.
    std::vector<Duration> deadlines_longer_than(Duration length) const;
    bool has_due_wait() const;
    /// See `GoClock::is_working`.
    bool has_working_go_process() const;
    /// Forgets deadlines that have passed. Call it when their threads must be gone.
    void forget_overdue();
    /// Whether a process that has opened a connection may wait for a timer.
    bool has_client_with_timer() const;

private:
    /// As the worker reads it.
    Duration monotonic_time() const;
    /// Names a timed wait that bypasses the clock, if `counts` is true of its call.
    std::string unknown_wait(pid_t process, bool (SystemCall::*counts)() const) const;
    bool is_waiting(pid_t thread) const;

    SharedTime& time_;
    MemoryFile file_;
    ClockPage& page_;
    std::vector<GoClock> go_clocks_;
    std::vector<pid_t> tried_;
};

}  // namespace redeliver::tester
