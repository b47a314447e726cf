#pragma once

#include <sys/types.h>

#include <chrono>
#include <ctime>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "tester/world/process/descriptor.h"

namespace redeliver::tester {

/// Tells whether all threads of a process and of its descendants sleep at the same moment. It is
/// asked thousands of times a second, so it keeps their files in /proc open.
class ThreadWatch {
public:
    struct Look {
        /// A thread runs, waits for a processor or a disk, or has run during the look.
        bool runs = false;
        /// A process has had SIGSTOP.
        bool is_stopped = false;
    };

    /// `root` only waits for its children.
    explicit ThreadWatch(pid_t root) : root_(root) {}

    Look look();
    /// Call it after sending a signal, which may wake any thread.
    void forget_sleep() { was_asleep_ = false; }
    /// Of all processes, as far as the looks have seen it.
    std::chrono::nanoseconds cpu_time() const { return cpu_time_; }
    /// As of the last look. 0 if it is not known.
    pid_t parent_of(pid_t process) const;
    /// After a look at sleeping threads: whether one may wake up by itself at a time that nobody
    /// knows. `follows` is asked once for each program.
    bool has_unknown_timer(const std::function<bool(pid_t process)>& follows,
                           const std::function<bool(pid_t thread)>& is_known);

private:
    struct Thread {
        Descriptor state = Descriptor();
        Descriptor system_call = Descriptor();
        Descriptor children = Descriptor();
        /// The start of that file when its children were last added.
        std::string known_children = {};
        /// The threads of its process, as its state last showed them. 0 if it is gone.
        std::size_t thread_count = 0;
        /// Nothing outside these processes can end its wait.
        bool is_passive = false;
    };
    struct Process {
        ::clockid_t clock = 0;
        pid_t parent = 0;
        std::chrono::nanoseconds cpu_time{0};
        std::map<pid_t, Thread> threads = {};
        /// It changes when the process becomes another program.
        std::string name = {};
        std::optional<bool> follows = {};
        /// Its CPU time when `threads` was last known to be complete, and when it was last seen to
        /// have no unknown timer.
        std::optional<std::chrono::nanoseconds> listed_at = {};
        std::optional<std::chrono::nanoseconds> checked_at = {};
    };

    /// Returns whether any process has used a processor or has ended since the last call.
    bool add_cpu_time();
    bool is_still_asleep();
    bool has_preempted_thread();
    Look read_states();
    /// Call it after `read_states`. Returns whether it has found a new one.
    bool find_threads();
    char state_of(pid_t process, pid_t thread);

    pid_t root_;
    std::map<pid_t, Process> processes_;
    std::chrono::nanoseconds cpu_time_{0};
    /// The newest id on the machine when `processes_` was last known to be complete.
    std::string newest_id_;
    /// The process and the thread that ran at the last look. They probably still do.
    std::optional<std::pair<pid_t, pid_t>> runner_;
    /// The last look found no thread running or stopped.
    bool was_asleep_ = false;
};

}  // namespace redeliver::tester
