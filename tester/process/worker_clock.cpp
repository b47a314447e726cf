#include "tester/process/worker_clock.h"

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <string_view>
#include <thread>

#include "tester/process/process_tree.h"

namespace redeliver::tester {

/// The shared object that is built from worker_clock_preloaded.cpp.
std::string_view worker_clock_library();

namespace {

constexpr const char* page_name = "redeliver-worker-clock";

/// A process that is just starting or ending lacks the page too, so only one that waits counts.
bool runs_without_page(pid_t process) {
    constexpr int most_looks = 500;
    constexpr int enough_waits = 3;
    for (int look = 0, waits = 0; look < most_looks && waits < enough_waits; ++look) {
        if (mapping_of(process, page_name) || has_ended(process)) return false;
        const bool runs = std::ranges::count(threads_of({process}), ThreadState::Doing::running,
                                             &ThreadState::doing) > 0;
        waits = runs ? 0 : waits + 1;
        std::this_thread::sleep_for(std::chrono::milliseconds{2});
    }
    return true;
}

}  // namespace

WorkerClock::WorkerClock(SharedTime& time, Duration lead)
    : time_(time),
      file_(page_name, std::string(sizeof(ClockPage), 0)),
      page_(*static_cast<ClockPage*>(file_.data())) {
    const auto read = [](::clockid_t clock) {
        ::timespec value{};
        ::clock_gettime(clock, &value);
        return std::chrono::seconds(value.tv_sec) + Duration(value.tv_nsec);
    };
    for (const ::clockid_t clock : {CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME, CLOCK_TAI})
        page_.offsets.at(static_cast<std::size_t>(clock)) =
            (read(clock) - read(CLOCK_MONOTONIC)).count();
    page_.offsets[CLOCK_REALTIME] = page_.offsets[CLOCK_REALTIME_COARSE] =
        Duration(time_.to_time_of_day_).count();
    page_.standing = (time_.standing_ + lead).time_since_epoch().count();
    follow();
    end_jump();
    time_.clocks_.push_back(this);
}

WorkerClock::~WorkerClock() { std::erase(time_.clocks_, this); }

std::map<std::string, std::string> WorkerClock::environment() const {
    static const MemoryFile library("worker-clock.so", worker_clock_library());
    return {{"LD_PRELOAD", library.preload()}, {ClockPage::variable, file_.path()}};
}

void WorkerClock::add_go_process(pid_t process) {
    if (has_tried(process)) return;
    tried_.push_back(process);
    page_.has_changed_vdso = true;
    time_.run();
    if (auto clock = GoClock::install(process, Duration(page_.ahead + page_.drift)))
        go_clocks_.push_back(std::move(*clock));
}

bool WorkerClock::has_tried(pid_t process) const { return std::ranges::count(tried_, process) > 0; }

std::string WorkerClock::why_ignored_by(pid_t process) const {
    if (std::ranges::count(go_clocks_, process, &GoClock::process) > 0) return {};
    if (is_go_program(process))
        return "the clock of a Go program can be set only on x86-64, and only if the system lets "
               "redeliver write to the memory of its own child";
    if (runs_without_page(process))
        return "the worker ignores the preloaded clock, as statically linked programs do";
    if (has_kernel_timers()) return "the worker's timers run in the kernel (timerfd)";
    // A thread may be between two waits, so one look proves nothing.
    constexpr int looks = 5;
    std::vector<pid_t> unknown = threads_in_timed_waits(process);
    for (int look = 0; look < looks && !unknown.empty(); ++look) {
        const std::vector<pid_t> waiting = threads_in_timed_waits(process);
        std::erase_if(unknown, [&](pid_t thread) {
            return is_waiting(thread) || std::ranges::count(waiting, thread) == 0;
        });
        if (!unknown.empty()) std::this_thread::sleep_for(std::chrono::milliseconds{5});
    }
    return unknown.empty() ? "" : "the worker has timers that bypass the C library";
}

std::string WorkerClock::why_left_behind(pid_t process, bool awaits_reply) const {
    if (is_go_program(process) || !mapping_of(process, page_name)) return {};
    if (Duration(page_.alarm_ends) > std::chrono::steady_clock::now().time_since_epoch() ||
        awaits_kernel_timer(process, page_.has_socket_timeouts && !awaits_reply))
        return "the worker waits for a timer that the clock cannot bring forward";
    return why_ignored_by(process);
}

std::set<Peer> WorkerClock::peers() const {
    std::set<Peer> all;
    for (const ClockPage::Peer& each : page_.peers)
        if (const auto peer = each.is_written ? peer_of(each.address) : std::nullopt)
            all.insert(*peer);
    return all;
}

bool WorkerClock::has_unknown_timer(ThreadWatch& threads) const {
    std::vector<pid_t> waiting;
    for (const ClockPage::Wait& wait : page_.waits)
        if (const pid_t thread = wait.thread; thread != 0) waiting.push_back(thread);
    return has_kernel_timers() ||
           threads.has_unknown_timer(
               [](pid_t process) {
                   return mapping_of(process, page_name) && !is_go_program(process);
               },
               [&](pid_t thread) { return std::ranges::count(waiting, thread) > 0; });
}

void WorkerClock::follow() {
    const std::int64_t shared = time_.standing_.time_since_epoch().count();
    page_.standing_limit = shared + Duration(timing::free_cpu_time).count();
    for (std::int64_t own = page_.standing;
         own < shared && !page_.standing.compare_exchange_weak(own, shared);) {}
    page_.drift = time_.drift_.count();
    page_.stands = time_.stands_;
}

bool WorkerClock::wake_due() {
    const std::int64_t now = monotonic_time().count();
    bool has_any = false;
    for (ClockPage::Wait& wait : page_.waits) {
        if (wait.thread == 0 || wait.deadline > now) continue;
        // A thread that was killed in its wait has left it behind.
        if (const int process = wait.process;
            process != 0 && ::tgkill(process, wait.thread, ClockPage::wake_signal) != 0)
            wait.thread = wait.process = 0;
        else
            has_any = true;
    }
    return has_any;
}

void WorkerClock::prepare_for(Duration ahead) {
    page_.is_moving = 1;
    page_.holds_timeouts = true;
    page_.ahead = ahead.count();
    for (const GoClock& clock : go_clocks_) clock.set_ahead(ahead + time_.drift_);
}

void WorkerClock::end_jump() {
    page_.ahead = Duration(time_.ahead_).count();
    for (const GoClock& clock : go_clocks_) {
        clock.set_ahead(time_.ahead_ + time_.drift_);
        clock.wake();
    }
    page_.is_moving = 0;
    ::syscall(SYS_futex, &page_.is_moving, FUTEX_WAKE, INT_MAX);
}

void WorkerClock::release_timeouts() {
    page_.holds_timeouts = false;
    // While the clock runs, a slice may now end too late.
    const Duration soon = monotonic_time() + Duration(time_.stands_ ? 0 : ClockPage::longest_slice);
    for (const ClockPage::Wait& wait : page_.waits)
        if (const int process = wait.process; process != 0 && Duration(wait.deadline) <= soon)
            ::tgkill(process, wait.thread, ClockPage::wake_signal);
}

WorkerClock::Duration WorkerClock::monotonic_time() const {
    return Duration(page_.ahead) +
           (time_.stands_ ? Duration(page_.standing) : time_.now().time_since_epoch());
}

std::optional<WorkerClock::Duration> WorkerClock::next_deadline() const {
    const Duration now =
        Duration(page_.ahead) + (time_.stands_ ? time_.standing_ : time_.now()).time_since_epoch();
    std::optional<Duration> next;
    for (const ClockPage::Wait& wait : page_.waits)
        if (wait.thread != 0)
            next = std::min(next.value_or(Duration::max()), Duration(wait.deadline) - now);
    for (const GoClock& clock : go_clocks_)
        if (const auto deadline = clock.next_deadline())
            next = std::min(next.value_or(*deadline), *deadline);
    return next;
}

std::vector<WorkerClock::Duration> WorkerClock::deadlines_longer_than(Duration length) const {
    const Duration now = monotonic_time();
    std::vector<Duration> all;
    for (const ClockPage::Wait& wait : page_.waits)
        if (wait.thread != 0 && Duration(wait.length) > length && !has_ended(wait.thread))
            all.push_back(Duration(wait.deadline) - now);
    for (const GoClock& clock : go_clocks_)
        if (const auto left = clock.next_deadline(); left && *left > length) all.push_back(*left);
    return all;
}

bool WorkerClock::has_due_wait() const {
    return std::ranges::any_of(page_.waits, [now = monotonic_time().count()](const auto& wait) {
        return wait.thread != 0 && wait.deadline <= now;
    });
}

void WorkerClock::forget_overdue() {
    const std::int64_t now = monotonic_time().count();
    for (ClockPage::Wait& wait : page_.waits)
        if (wait.thread != 0 && wait.deadline <= now) wait.thread = wait.process = 0;
}

bool WorkerClock::is_waiting(pid_t thread) const {
    return std::ranges::any_of(page_.waits,
                               [&](const ClockPage::Wait& wait) { return wait.thread == thread; });
}

}  // namespace redeliver::tester
