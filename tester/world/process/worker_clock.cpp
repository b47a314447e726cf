#include "tester/world/process/worker_clock.h"

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <climits>
#include <functional>
#include <string_view>
#include <thread>

#include <boost/container/small_vector.hpp>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {

/// The shared object that is built from the files worker_*_preloaded.cpp.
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

auto used_waits(ClockPage& page) {
    boost::container::small_vector<std::reference_wrapper<ClockPage::Wait>, 64> used;
    for (std::size_t word = 0; word < page.used_waits.size(); ++word)
        for (std::uint64_t bits = page.used_waits[word].load(); bits != 0; bits &= bits - 1)
            used.emplace_back(
                page.waits[64 * word + static_cast<std::size_t>(std::countr_zero(bits))]);
    return used;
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
        return "is a Go program, whose clock can be set only on x86-64, and only if the system "
               "lets "
               "redeliver write to the memory of its own child";
    if (runs_without_page(process))
        return "ignores the preloaded clock, as statically linked programs do";
    if (has_kernel_timers())
        return "has set a timer that the clock could not take over (timerfd_settime, timer_settime "
               "or setitimer)";
    return unknown_wait(process, &SystemCall::is_timer_of_runtime);
}

std::string WorkerClock::why_left_behind(pid_t process, bool awaits_reply) const {
    if (is_go_program(process) || !mapping_of(process, page_name)) return {};
    if (has_armed_timerfd(process)) return "calls timerfd_settime without the C library";
    if (page_.has_socket_timeouts && !awaits_reply && is_reading_socket(process))
        return "waits in recv, whose timeout (SO_RCVTIMEO) the clock cannot bring forward";
    return has_kernel_timers() ? why_ignored_by(process)
                               : unknown_wait(process, &SystemCall::may_time_out);
}

std::string WorkerClock::unknown_wait(pid_t process, bool (SystemCall::*counts)() const) const {
    // A thread may be between two waits, so one look proves nothing.
    constexpr int looks = 5;
    std::map<pid_t, SystemCall> unknown = timed_waits_of(process);
    for (int look = 0; look < looks && !unknown.empty(); ++look) {
        const std::map<pid_t, SystemCall> waiting = timed_waits_of(process);
        std::erase_if(unknown, [&](const auto& each) {
            return !(each.second.*counts)() || is_waiting(each.first) ||
                   !waiting.contains(each.first);
        });
        if (!unknown.empty()) std::this_thread::sleep_for(std::chrono::milliseconds{5});
    }
    if (unknown.empty()) return {};
    return "waits in " + unknown.begin()->second.name() +
           ", whose timeout the clock cannot bring forward";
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
    for (const ClockPage::Wait& wait : used_waits(page_))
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
    for (ClockPage::Wait& wait : used_waits(page_)) {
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

void WorkerClock::postpone_parents(Duration jump, const ThreadWatch& threads) {
    const Duration end = monotonic_time() + jump;
    std::map<pid_t, Duration> lateness_of_children;
    for (const ClockPage::Wait& wait : used_waits(page_))
        if (const pid_t parent = wait.process != 0 ? threads.parent_of(wait.process) : 0;
            parent != 0)
            lateness_of_children[parent] =
                std::max(lateness_of_children[parent], end - Duration(wait.deadline));
    // A child that polls very often is late after every jump, and its parent must still get to run.
    constexpr int last_postponement = 8;
    for (ClockPage::Wait& wait : used_waits(page_)) {
        if (wait.process == 0 || wait.is_timer || wait.purpose != ClockPage::Wait::Purpose::poll ||
            wait.postponements >= last_postponement)
            continue;
        const Duration harmless =
            wait.postponements > 0 ? timing::catch_up_jump : timing::harmless_jump;
        std::int64_t deadline = wait.deadline;
        // A thread that was not asleep may have ended its wait meanwhile.
        if (lateness_of_children[wait.process] > harmless &&
            Duration(deadline) < end + timing::catch_up &&
            wait.deadline.compare_exchange_strong(deadline, (end + timing::catch_up).count()))
            ++wait.postponements;
    }
}

bool WorkerClock::is_catching_up() const {
    // Catching up takes several short jumps, and a mere supervisor need not look after each long
    // one.
    constexpr int most_postponements = 4;
    return std::ranges::any_of(used_waits(page_), [&](const ClockPage::Wait& wait) {
        return wait.thread != 0 &&
               wait.postponements >= (wait.has_connected ? 1 : most_postponements);
    });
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
    for (const ClockPage::Wait& wait : used_waits(page_))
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
    for (const ClockPage::Wait& wait : used_waits(page_))
        if (wait.thread != 0)
            next = std::min(next.value_or(Duration::max()), Duration(wait.deadline) - now);
    for (const GoClock& clock : go_clocks_)
        if (const auto deadline = clock.next_deadline())
            next = std::min(next.value_or(*deadline), *deadline);
    return next;
}

std::optional<WorkerClock::Duration> WorkerClock::next_deadline(
    ClockPage::Wait::Purpose purpose) const {
    const Duration now = monotonic_time();
    std::optional<Duration> next;
    for (const ClockPage::Wait& wait : used_waits(page_))
        if (wait.thread != 0 && wait.purpose == purpose && Duration(wait.deadline) > now)
            next = std::min(next.value_or(Duration::max()), Duration(wait.deadline) - now);
    return next;
}

std::vector<WorkerClock::Duration> WorkerClock::deadlines_longer_than(Duration length) const {
    const Duration now = monotonic_time();
    std::vector<Duration> all;
    for (const ClockPage::Wait& wait : used_waits(page_))
        if (wait.thread != 0 && Duration(wait.length) > length && !has_ended(wait.thread))
            all.push_back(Duration(wait.deadline) - now);
    for (const GoClock& clock : go_clocks_)
        if (const auto left = clock.next_deadline(); left && *left > length) all.push_back(*left);
    return all;
}

bool WorkerClock::has_client_with_timer() const {
    return !go_clocks_.empty() ||
           std::ranges::any_of(used_waits(page_), [](const ClockPage::Wait& wait) {
               return wait.thread != 0 && wait.has_connected && !has_ended(wait.thread);
           });
}

bool WorkerClock::has_working_go_process() const {
    return std::ranges::any_of(go_clocks_, &GoClock::is_working);
}

bool WorkerClock::has_due_wait() const {
    return std::ranges::any_of(used_waits(page_),
                               [now = monotonic_time().count()](const ClockPage::Wait& wait) {
                                   return wait.thread != 0 && wait.deadline <= now;
                               });
}

void WorkerClock::forget_overdue() {
    const std::int64_t now = monotonic_time().count();
    for (ClockPage::Wait& wait : used_waits(page_))
        if (wait.thread != 0 && wait.deadline <= now) wait.thread = wait.process = 0;
}

bool WorkerClock::is_waiting(pid_t thread) const {
    return std::ranges::any_of(used_waits(page_),
                               [&](const ClockPage::Wait& wait) { return wait.thread == thread; });
}

}  // namespace redeliver::tester
