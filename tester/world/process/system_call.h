#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace redeliver::tester {

/// The system call in which a thread sleeps.
struct SystemCall {
    /// From the thread's file `syscall` in /proc: `7 0x7ffd0 0x1 0x4e20 ...`, or `running`.
    explicit SystemCall(std::string_view line);

    /// False only for the calls that are known to wait without end, and if there is no call.
    bool may_time_out() const;
    /// Whether it is one of the calls with which runtimes wait for their next timer. Threads that
    /// have nothing to do with messages are often in the others.
    bool is_timer_of_runtime() const;
    /// Whether only a signal, a child or another thread of the process can end it.
    bool waits_for_family() const;
    /// `io_uring_enter`, or `system call 441`.
    std::string name() const;

    bool is_running = false;
    /// Negative if there is none.
    long number = -1;
    std::array<std::uint64_t, 6> arguments = {};
};

}  // namespace redeliver::tester
