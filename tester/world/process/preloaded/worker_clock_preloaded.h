#pragma once

// What the files of the preloaded clock share. redeliver itself never includes this.

#include <dlfcn.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <limits>
#include <utility>

#include "tester/world/process/worker_clock_page.h"

// musl has no such function.
#pragma weak dlvsym

#pragma GCC visibility push(hidden)
namespace redeliver::tester::preloaded {

using Purpose = ClockPage::Wait::Purpose;
using Nanoseconds = std::int64_t;

inline constexpr Nanoseconds microsecond = 1000;
inline constexpr Nanoseconds millisecond = 1000 * microsecond;
inline constexpr Nanoseconds second = 1000 * millisecond;

/// Null in a process that keeps the machine's clock.
inline ClockPage* page = nullptr;
inline int (*library_clock)(::clockid_t, ::timespec*) = nullptr;

/// The C library's own version of a function that this file replaces.
template <auto Replacement>
auto* next(const char* name, const char* version = nullptr) {
    static std::atomic<void*> function = nullptr;
    if (!function && version && &::dlvsym) function = ::dlvsym(RTLD_NEXT, name, version);
    if (!function) function = ::dlsym(RTLD_NEXT, name);
    return reinterpret_cast<decltype(Replacement)>(function.load());
}

/// Before glibc 2.34, POSIX timers and queues are in a library that a plug-in may have loaded for
/// itself.
template <auto Replacement>
auto* posix_function(const char* name) {
    if (auto* const function = next<Replacement>(name, "GLIBC_2.3.3")) return function;
    return reinterpret_cast<decltype(Replacement)>(
        ::dlsym(::dlopen("librt.so.1", RTLD_LAZY), name));
}

/// Allocators make system calls before dlsym can be used. Returns -errno on failure.
inline long kernel(long number, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0,
                   long f = 0) {
#if defined(__x86_64__)
    // GCC ignores the register of a constant.
    // NOLINTBEGIN(misc-const-correctness)
    register long r10 asm("r10") = d;
    register long r8 asm("r8") = e;
    register long r9 asm("r9") = f;
    // NOLINTEND(misc-const-correctness)
    asm volatile("syscall"
                 : "+a"(number)
                 : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
                 : "rcx", "r11", "memory");
    return number;
#elif defined(__aarch64__)
    register long x8 asm("x8") = number;
    register long x0 asm("x0") = a;
    register long x1 asm("x1") = b;
    register long x2 asm("x2") = c;
    register long x3 asm("x3") = d;
    register long x4 asm("x4") = e;
    register long x5 asm("x5") = f;
    asm volatile("svc 0"
                 : "+r"(x0)
                 : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5)
                 : "memory");
    return x0;
#else
    const long result = next<::syscall>("syscall")(number, a, b, c, d, e, f);
    return result == -1 ? -errno : result;
#endif
}

inline long with_errno(long result) {
    constexpr long highest_errno = 4095;
    if (result >= 0 || result < -highest_errno) return result;
    errno = static_cast<int>(-result);
    return -1;
}

inline long address(const void* pointer) { return reinterpret_cast<long>(pointer); }

/// Times that stand for "never" are cut to a value that cannot overflow.
inline Nanoseconds count(const ::timespec& time) {
    constexpr std::time_t latest = 4'000'000'000;
    return std::min(time.tv_sec, latest) * second + time.tv_nsec;
}

inline ::timespec split(Nanoseconds time) { return {time / second, time % second}; }

inline int read_machine_clock(::clockid_t clock, ::timespec* time) {
    if (library_clock && !(page && page->has_changed_vdso)) return library_clock(clock, time);
    return static_cast<int>(with_errno(kernel(SYS_clock_gettime, clock, address(time))));
}

inline Nanoseconds machine_time(::clockid_t clock) {
    ::timespec time{};
    read_machine_clock(clock, &time);
    return count(time);
}

inline Nanoseconds ahead() { return page ? page->ahead.load() : 0; }

inline Nanoseconds offset_of(::clockid_t clock) {
    const auto index = static_cast<std::size_t>(clock);
    return index < page->offsets.size() ? page->offsets[index] : 0;
}

inline Nanoseconds now(::clockid_t clock) {
    if (!page) return machine_time(clock);
    return ahead() +
           (page->stands ? page->standing + offset_of(clock) : machine_time(clock) + page->drift);
}

/// The same for the worker's own readings.
inline Nanoseconds read_clock(::clockid_t clock) {
    if (page && page->stands)
        page->standing += page->standing < page->standing_limit ? microsecond : 1;
    return now(clock);
}

inline bool counts_cpu_time(::clockid_t clock) {
    return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

/// A condition variable does not tell its clock, but no machine has been up for thirty years.
inline ::clockid_t clock_of(const ::timespec& time) {
    return time.tv_sec > 1'000'000'000 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
}

/// The time at which the thread's current slice ends, if it is in one.
__attribute__((tls_model("initial-exec"))) inline thread_local ::timespec* volatile slice_end =
    nullptr;
__attribute__((tls_model("initial-exec"))) inline thread_local volatile bool was_woken = false;

inline void wake(int /*signal*/) {
    was_woken = true;
    // The C library goes back to sleep on a condition variable, but reads the time again.
    if (::timespec* const end = slice_end) *end = {};
}

/// Runtimes reset the handlers when they start, so this happens only at the first wait.
inline bool handles_wake_signal() {
    static std::atomic<int> state = 0;
    if (state != 0) return state > 0;
    struct ::sigaction action = {};
    const bool is_free = ::sigaction(ClockPage::wake_signal, nullptr, &action) == 0 &&
                         (action.sa_handler == SIG_DFL || action.sa_handler == wake);
    action.sa_handler = wake;
    action.sa_flags = SA_RESTART;
    ::sigfillset(&action.sa_mask);
    state = is_free && ::sigaction(ClockPage::wake_signal, &action, nullptr) == 0 ? 1 : -1;
    return state > 0;
}

/// Libraries such as librdkafka block all signals in their threads.
class Wakeable {
public:
    Wakeable() {
        ::sigemptyset(&signal_);
        ::sigaddset(&signal_, ClockPage::wake_signal);
        ::sigset_t before;
        was_blocked_ = handles_wake_signal() &&
                       ::pthread_sigmask(SIG_UNBLOCK, &signal_, &before) == 0 &&
                       ::sigismember(&before, ClockPage::wake_signal) == 1;
    }
    ~Wakeable() {
        if (was_blocked_) ::pthread_sigmask(SIG_BLOCK, &signal_, nullptr);
    }
    Wakeable(const Wakeable&) = delete;
    Wakeable& operator=(const Wakeable&) = delete;

private:
    ::sigset_t signal_{};
    bool was_blocked_ = false;
};

/// A timer this long is on a schedule, however it is set.
inline constexpr Nanoseconds longest_poll = 59 * second;

/// How many waits have timed out since the process set its pending alarm.
inline constexpr int no_alarm = -1;
inline std::atomic<int> timeouts_under_alarm = no_alarm;

/// Null if the page is full.
ClockPage::Wait* claim_slot(int thread);
void release(ClockPage::Wait& slot);
/// Sets the length and the purpose of a slot that has its deadline.
void describe(ClockPage::Wait& slot, Nanoseconds length);
/// An alarm outlives exec, and the thread that fires it does not.
void inherit_alarm();

}  // namespace redeliver::tester::preloaded
#pragma GCC visibility pop
