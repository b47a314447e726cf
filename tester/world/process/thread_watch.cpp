#include "tester/world/process/thread_watch.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

using Line = std::array<char, 256>;

std::string_view start_of(const Descriptor& file, Line& line) {
    const ::ssize_t size = ::pread(file.get(), line.data(), line.size(), 0);
    return {line.data(), static_cast<std::size_t>(std::max<::ssize_t>(size, 0))};
}

/// The start of one of a thread's files. It stays open unless descriptors are getting scarce.
std::string_view read(Descriptor& file, pid_t process, pid_t thread, const char* name, Line& line) {
    if (file.is_open()) return start_of(file, line);
    file = Descriptor(::open(fmt::format("/proc/{}/task/{}/{}", process, thread, name).c_str(),
                             O_RDONLY | O_CLOEXEC));
    const std::string_view text = start_of(file, line);
    if (::rlimit limit{};
        ::getrlimit(RLIMIT_NOFILE, &limit) != 0 || std::cmp_greater(file.get(), limit.rlim_cur / 4))
        file = Descriptor();
    return text;
}

/// Empty if the kernel does not tell.
std::string newest_id() {
    static const Descriptor file(::open("/proc/sys/kernel/ns_last_pid", O_RDONLY | O_CLOEXEC));
    Line line;
    return std::string(start_of(file, line));
}

/// `fields` is what follows the name in the file `stat`.
std::size_t thread_count_in(std::string_view fields) {
    constexpr int fields_before = 17;
    for (int i = 0; i < fields_before; ++i) fields.remove_prefix(fields.find(' ') + 1);
    std::size_t count = 0;
    std::from_chars(fields.data(), fields.data() + fields.size(), count);
    return count;
}

bool is_running(char state) { return state == 'R' || state == 'D'; }

}  // namespace

/// A thread may wake one that has been looked at already, and then sleep. That shows in its CPU
/// time, so a look counts only if no process has used any meanwhile.
ThreadWatch::Look ThreadWatch::look() {
    const bool still_runs = runner_ && is_running(state_of(runner_->first, runner_->second));
    const bool has_run = add_cpu_time();
    was_asleep_ = was_asleep_ && !has_run && is_still_asleep();
    if (was_asleep_) return {};
    if (still_runs) return {.runs = true};
    runner_.reset();
    const std::string newest = newest_id();
    Look look = read_states();
    if (!look.runs && (newest.empty() || newest != newest_id_) && find_threads())
        look = read_states();
    if (look.runs) return look;
    look.runs = has_preempted_thread() || add_cpu_time();
    if (look.runs) return look;
    newest_id_ = newest;
    for (auto& [process, each] : processes_) each.listed_at = each.cpu_time;
    was_asleep_ = !look.is_stopped;
    return look;
}

ThreadWatch::Look ThreadWatch::read_states() {
    Look look;
    for (const auto& [process, each] : processes_)
        for (const auto& [thread, files] : each.threads) {
            const char state = state_of(process, thread);
            look.is_stopped |= state == 'T';
            if (!is_running(state)) continue;
            runner_ = {process, thread};
            return {.runs = true};
        }
    return look;
}

/// While no process runs, nothing can wake a passive thread.
bool ThreadWatch::is_still_asleep() {
    for (const auto& [process, each] : processes_)
        for (const auto& [id, thread] : each.threads)
            if (!thread.is_passive && state_of(process, id) != 'S') return false;
    return !add_cpu_time();
}

/// A thread that lost its processor on the way into a wait shows as asleep, although what it waits
/// for may have come. The kernel tells a thread's system call only once it really sleeps.
bool ThreadWatch::has_preempted_thread() {
    for (auto& [id, process] : processes_) {
        if (process.listed_at == process.cpu_time) continue;
        for (auto& [thread, files] : process.threads) {
            Line line;
            const std::string_view call = read(files.system_call, id, thread, "syscall", line);
            if (call.starts_with("run")) return true;
            // Another program may signal a process, which wakes its first thread.
            files.is_passive = id == root_ || (thread != id && SystemCall(call).waits_for_family());
        }
    }
    return false;
}

bool ThreadWatch::add_cpu_time() {
    const std::chrono::nanoseconds before = cpu_time_;
    std::vector<pid_t> ended;
    for (auto& [id, process] : processes_) {
        ::timespec time{};
        if (::clock_gettime(process.clock, &time) != 0) {
            ended.push_back(id);
            continue;
        }
        const auto used =
            std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
        cpu_time_ += std::chrono::abs(used - std::exchange(process.cpu_time, used));
    }
    for (const pid_t id : ended) processes_.erase(id);
    return !ended.empty() || cpu_time_ != before;
}

/// Only a process that has run can have new threads or children.
bool ThreadWatch::find_threads() {
    bool has_new = false;
    std::vector<pid_t> changed;
    const auto add = [&](pid_t id, pid_t parent) {
        if (::clockid_t clock = 0;
            !processes_.contains(id) && ::clock_getcpuclockid(id, &clock) == 0) {
            processes_.emplace(id, Process{.clock = clock, .parent = parent});
            changed.push_back(id);
        }
    };
    for (const auto& [id, process] : processes_)
        if (id == root_ || process.listed_at != process.cpu_time) changed.push_back(id);
    add(root_, 0);
    while (!changed.empty()) {
        const pid_t id = changed.back();
        changed.pop_back();
        std::map<pid_t, Thread>& threads = processes_.at(id).threads;
        const auto counts_all = [&](const auto& each) {
            return each.second.thread_count == threads.size();
        };
        if (threads.empty() || !std::ranges::all_of(threads, counts_all)) {
            std::map<pid_t, Thread> before = std::exchange(threads, {});
            for (const pid_t thread : thread_ids_of(id)) {
                has_new |= !before.contains(thread);
                threads[thread] = std::move(before[thread]);
            }
        }
        for (auto& [thread, files] : threads) {
            Line line;
            const std::string_view children = read(files.children, id, thread, "children", line);
            if (children == files.known_children && children.size() < line.size()) continue;
            files.known_children = children;
            for (const pid_t child : children_of(id, thread)) add(child, id);
        }
    }
    return has_new;
}

pid_t ThreadWatch::parent_of(pid_t process) const {
    const auto found = processes_.find(process);
    return found == processes_.end() ? 0 : found->second.parent;
}

/// The letter that `ps` shows, or 0 if the thread is gone. The file `syscall` is faster to read,
/// but shows a thread as asleep that has been woken and still waits for an idle processor to start.
char ThreadWatch::state_of(pid_t process, pid_t thread) {
    const auto found = processes_.find(process);
    if (found == processes_.end()) return 0;
    Process& owner = found->second;
    Line line;
    Thread& files = owner.threads.at(thread);
    files.thread_count = 0;
    const std::string_view text = read(files.state, process, thread, "stat", line);
    const std::size_t name_end = text.rfind(')');
    if (name_end == std::string_view::npos || name_end + 2 >= text.size()) return 0;
    files.thread_count = thread_count_in(text.substr(name_end + 2));
    if (thread == process && owner.name != text.substr(0, name_end)) {
        owner.name = text.substr(0, name_end);
        owner.follows.reset();
    }
    // A process that has ended has no program to ask about.
    if (thread == process && text[name_end + 2] == 'Z' && owner.threads.size() == 1)
        owner.checked_at = owner.cpu_time;
    return text[name_end + 2];
}

bool ThreadWatch::has_unknown_timer(const std::function<bool(pid_t)>& follows,
                                    const std::function<bool(pid_t)>& is_known) {
    for (auto& [id, process] : processes_) {
        if (id == root_ || process.checked_at == process.cpu_time) continue;
        if (!process.follows) process.follows = follows(id);
        if (!*process.follows) return true;
        for (auto& [thread, files] : process.threads) {
            if (is_known(thread) || (was_asleep_ && files.is_passive)) continue;
            Line line;
            const std::string_view call = read(files.system_call, id, thread, "syscall", line);
            if (call.empty() ? state_of(id, thread) != 0 : may_end_by_itself(call)) return true;
        }
        process.checked_at = process.cpu_time;
    }
    return false;
}

}  // namespace redeliver::tester
