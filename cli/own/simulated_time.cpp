// Overrides the C library's clock, sleep and lock functions in programs that define a
// redeliver::System. While an actor runs, sleeps, CLOCK_MONOTONIC and CLOCK_REALTIME are simulated.
// The program ends with an error if an actor waits for a condition variable without a timeout, or
// for a std::mutex that an actor holds. At all other times, the real functions are called. So code
// that knows nothing of redeliver (std::chrono, std::this_thread) runs in simulated time.

#include <dlfcn.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <limits>

#include "sim/process.h"

namespace redeliver::own {

namespace {

using sim::Process;

/// The C library's own function of this name. Null in a statically linked program.
template <class Function>
Function* real(const char* name) {
    return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

timespec as_timespec(std::chrono::nanoseconds time) {
    return {time.count() / 1'000'000'000, time.count() % 1'000'000'000};
}

sim::Duration as_duration(const timespec& time) {
    return std::chrono::ceil<sim::Duration>(std::chrono::seconds(time.tv_sec) +
                                            std::chrono::nanoseconds(time.tv_nsec));
}

/// Reports a deadlock and exits. All actors share one thread, so an actor that blocks on a real
/// lock or condition variable would wait forever.
[[noreturn]] void refuse_to_wait(const Process& self, const char* what) {
    std::fprintf(
        stderr,
        "%.*s waits for %s: actors take turns on one thread, so this wait would never end. Do not "
        "hold a lock across a blocking call, and wait for messages instead of flags\n",
        static_cast<int>(self.name().size()), self.name().data(), what);
    std::_Exit(70);
}

}  // namespace

}  // namespace redeliver::own

using redeliver::own::as_duration;
using redeliver::own::as_timespec;
using redeliver::own::real;
using redeliver::sim::Process;

// The C library's headers use reserved names for these parameters, so ours differ.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" {

int clock_gettime(clockid_t clock, timespec* out) noexcept {
    static const auto next = real<int(clockid_t, timespec*)>("clock_gettime");
    const Process* const self = Process::current();
    if (self != nullptr && clock == CLOCK_MONOTONIC) {
        *out = as_timespec(self->now().time_since_epoch());
        return 0;
    }
    if (self != nullptr && clock == CLOCK_REALTIME) {
        *out = as_timespec(self->wall_now().time_since_epoch());
        return 0;
    }
    return next != nullptr ? next(clock, out)
                           : static_cast<int>(syscall(SYS_clock_gettime, clock, out));
}

time_t time(time_t* out) noexcept {
    timespec now{};
    clock_gettime(CLOCK_REALTIME, &now);
    if (out != nullptr) *out = now.tv_sec;
    return now.tv_sec;
}

int gettimeofday(timeval* __restrict out, void* __restrict) noexcept {
    timespec now{};
    clock_gettime(CLOCK_REALTIME, &now);
    *out = {.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1'000};
    return 0;
}

int clock_nanosleep(clockid_t clock, int flags, const timespec* wanted, timespec* left) {
    static const auto next =
        real<int(clockid_t, int, const timespec*, timespec*)>("clock_nanosleep");
    Process* const self = Process::current();
    if (self == nullptr) {
        if (next != nullptr) return next(clock, flags, wanted, left);
        return syscall(SYS_clock_nanosleep, clock, flags, wanted, left) == 0 ? 0 : errno;
    }
    const redeliver::sim::Duration duration = as_duration(*wanted);
    if ((flags & TIMER_ABSTIME) == 0) {
        self->sleep_for(duration);
    } else if (clock == CLOCK_REALTIME) {
        self->sleep_for(duration - self->wall_now().time_since_epoch());
    } else {
        self->sleep_until(redeliver::sim::at(duration));
    }
    return 0;
}

int nanosleep(const timespec* wanted, timespec* left) {
    const int error = clock_nanosleep(CLOCK_MONOTONIC, 0, wanted, left);
    if (error == 0) return 0;
    errno = error;
    return -1;
}

unsigned int sleep(unsigned int seconds) {
    const timespec wanted{.tv_sec = static_cast<time_t>(seconds), .tv_nsec = 0};
    return nanosleep(&wanted, nullptr) == 0 ? 0 : seconds;
}

int usleep(useconds_t microseconds) {
    const timespec wanted = as_timespec(std::chrono::microseconds(microseconds));
    return nanosleep(&wanted, nullptr);
}

int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
    static const auto next = real<int(pthread_mutex_t*)>("pthread_mutex_lock");
    const Process* const self = Process::current();
    const bool is_held_here = self != nullptr && mutex->__data.__kind == PTHREAD_MUTEX_TIMED_NP &&
                              mutex->__data.__owner == static_cast<int>(syscall(SYS_gettid));
    if (is_held_here)
        redeliver::own::refuse_to_wait(*self, "a std::mutex that another actor holds");
    if (next != nullptr) return next(mutex);
    int error = EBUSY;
    while (error == EBUSY) error = pthread_mutex_trylock(mutex);
    return error;
}

int pthread_cond_wait(pthread_cond_t* __restrict condition, pthread_mutex_t* __restrict mutex) {
    static const auto next = real<int(pthread_cond_t*, pthread_mutex_t*)>("pthread_cond_wait");
    if (const Process* const self = Process::current())
        redeliver::own::refuse_to_wait(*self, "a condition variable");
    if (next != nullptr) return next(condition, mutex);
    constexpr timespec never{.tv_sec = std::numeric_limits<time_t>::max(), .tv_nsec = 0};
    return pthread_cond_timedwait(condition, mutex, &never);
}

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
