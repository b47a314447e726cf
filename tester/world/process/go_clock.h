#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>

#include "tester/world/process/descriptor.h"
#include "tester/world/process/system_call.h"

namespace redeliver::tester {

/// The clock of one Go process that redeliver has started. Go ignores preloaded libraries, and
/// reads the time from the vDSO. So the process's private copy of the vDSO gets a `clock_gettime`
/// that asks the kernel and adds an offset. Only x86-64 is supported.
class GoClock {
public:
    using Duration = std::chrono::nanoseconds;

    /// Nothing if the system does not allow it. The process is then as it was.
    static std::optional<GoClock> install(pid_t process, Duration ahead);

    pid_t process() const { return process_; }
    /// Sleeping threads do not notice before `wake`.
    void set_ahead(Duration ahead) const;
    void wake() const;
    /// The time until the runtime's next timer, or a little more.
    std::optional<Duration> next_deadline() const;
    /// Whether a thread runs, or only pauses before it takes a goroutine from another thread. Go's
    /// clock never stands still, so a timer may have fired since the last look at the threads.
    bool is_working() const;

private:
    GoClock(pid_t process, Descriptor memory, std::uintptr_t offsets, Duration ahead);

    void list_threads() const;
    /// Lists them only if their number has changed, or one has ended.
    void update_threads() const;
    /// Nothing unless the thread waits for the network and the timers, which only one does.
    std::optional<Duration> epoll_timeout_of(pid_t thread) const;
    SystemCall system_call_of(pid_t thread) const;

    pid_t process_;
    /// The file with the system call of each thread. Opening them at every jump would be slow.
    mutable std::map<pid_t, Descriptor> threads_;
    mutable bool has_ended_thread_ = false;
    mutable pid_t last_poller_ = 0;
    /// It stays with this process, even if its id is given to another.
    Descriptor memory_;
    /// The address of the two offsets.
    std::uintptr_t offsets_;
    /// The monotonic clock leaves this out. Otherwise the timeouts of a new process would all fire.
    Duration ahead_at_start_;
};

bool is_go_program(pid_t process);

}  // namespace redeliver::tester
