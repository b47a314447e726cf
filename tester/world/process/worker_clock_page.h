#pragma once

#include <sys/socket.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>

namespace redeliver::tester {

/// The memory that redeliver shares with all processes of one worker. Times are in nanoseconds.
struct ClockPage {
    static constexpr const char* variable = "REDELIVER_WORKER_CLOCK";
    /// Makes a waiting thread look at the clock. Programs ignore it unless they have a handler.
    static constexpr int wake_signal = SIGURG;
    /// A thread that misses the signal looks at the clock this often.
    static constexpr std::int64_t longest_slice = 50'000'000;
    /// The name of the thread that fires a process's alarm, POSIX timers and timerfds.
    static constexpr const char* timer_thread = "redeliver-timer";

    /// A thread that waits with a timeout, or a timer that `timer_thread` will fire.
    struct Wait {
        enum class Purpose : std::uint8_t {
            /// It does no harm if it comes late.
            poll,
            /// It starts a job, which may be dropped if it comes late.
            schedule,
            /// It sends a signal unless it is cancelled in time, or is a sleep under such a timer.
            watchdog
        };

        /// 0 if the slot is free.
        std::atomic<int> thread;
        /// The process, while `wake_signal` may be sent to the thread. Otherwise 0.
        std::atomic<int> process;
        /// On the worker's monotonic clock.
        std::atomic<std::int64_t> deadline;
        /// The timeout with which the wait began.
        std::atomic<std::int64_t> length;
        std::atomic<Purpose> purpose;
        /// Whether it is a timer, and whether it is that of `alarm`.
        std::atomic<bool> is_timer;
        std::atomic<bool> is_alarm;
        /// The process has opened a connection, so it does more than supervise its children.
        std::atomic<bool> has_connected;
        /// How often redeliver has moved `deadline`.
        std::atomic<int> postponements;
    };

    /// An address to which the worker has connected. Unused bytes are zero.
    struct Peer {
        std::atomic<bool> is_written;
        ::sockaddr_storage address;
    };

    /// The worker's monotonic clock shows `ahead`, which is the sum of all jumps, plus either
    /// `standing` or the machine's clock and `drift`.
    std::atomic<std::int64_t> ahead;
    std::atomic<bool> stands;
    /// A loop that spins on the clock must see it move. So each reading adds a microsecond, up to
    /// `standing_limit`, and a nanosecond from there on.
    std::atomic<std::int64_t> standing;
    std::atomic<std::int64_t> standing_limit;
    std::atomic<std::int64_t> drift;
    /// While it stands: from the monotonic clock to each of the others, by their ids.
    std::array<std::int64_t, 12> offsets;
    /// While this futex is 1, no wait returns. A worker then sees a reply and the new time
    /// together.
    std::atomic<int> is_moving;
    /// While this is set, no wait that began before the last step times out.
    std::atomic<bool> holds_timeouts;
    /// The preloaded clock had to leave a timer to the kernel, where `ahead` does not affect it.
    std::atomic<bool> has_kernel_timers;
    /// A process of the worker has a vDSO that adds `ahead` by itself.
    std::atomic<bool> has_changed_vdso;
    /// The worker has given a socket a timeout, which runs on the machine's clock.
    std::atomic<bool> has_socket_timeouts;
    std::array<Wait, 1024> waits;
    /// A bit for each slot that has ever been claimed, so that redeliver need not read them all.
    std::array<std::atomic<std::uint64_t>, 1024 / 64> used_waits;
    std::atomic<std::size_t> peer_count;
    std::array<Peer, 128> peers;
    /// Attempts to connect, also those that fail, by the port modulo the size.
    std::array<std::atomic<std::uint32_t>, 1021> connects;
    /// How often a process has opened a file for writing or has changed a folder, and how often it
    /// has started a program.
    std::atomic<std::uint64_t> file_changes;
    std::atomic<std::uint64_t> program_starts;
};

}  // namespace redeliver::tester
