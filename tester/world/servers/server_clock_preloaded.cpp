// Preloaded into a server that others wrote: its time of day is what ServerClock says, in a page
// that both map. The monotonic clock and interval timers stay those of the machine.
//
// Stands alone, without a library of its own: whatever C library the server has serves here too.

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <cstdlib>
#include <ctime>

namespace {

constexpr long in_a_second = 1'000'000;

/// Microseconds since the epoch, or 0 for the time of the machine.
long* page = nullptr;
/// Each reading moves the clock by a microsecond.
bool ticks = false;

__attribute__((constructor)) void map_page() {
    const char* const path = std::getenv("REDELIVER_SERVER_CLOCK");
    const int file = path == nullptr ? -1 : ::open(path, O_RDWR | O_CLOEXEC);
    if (file < 0) return;
    ticks = std::getenv("REDELIVER_SERVER_CLOCK_TICKS") != nullptr;
    void* const mapped = ::mmap(nullptr, sizeof(long), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    ::close(file);
    if (mapped != MAP_FAILED) page = static_cast<long*>(mapped);
}

/// An allocator may ask before the page is there.
::timespec as_told(::timespec now) {
    long time = page == nullptr ? 0 : __atomic_load_n(page, __ATOMIC_RELAXED);
    while (ticks && time != 0 &&
           !__atomic_compare_exchange_n(page, &time, time + 1, true, __ATOMIC_RELAXED,
                                        __ATOMIC_RELAXED)) {}
    if (time == 0) return now;
    return {.tv_sec = time / in_a_second, .tv_nsec = time % in_a_second * 1000};
}

}  // namespace

// The C library has names of its own for what these take.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" {

int clock_gettime(::clockid_t clock, ::timespec* now) noexcept {
    const long result = ::syscall(SYS_clock_gettime, clock, now);
    const bool is_time_of_day = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    if (result == 0 && is_time_of_day) *now = as_told(*now);
    return static_cast<int>(result);
}

int gettimeofday(::timeval* now, void* /*zone*/) noexcept {
    ::timespec exactly{};
    if (clock_gettime(CLOCK_REALTIME, &exactly) != 0) return -1;
    *now = {.tv_sec = exactly.tv_sec, .tv_usec = exactly.tv_nsec / 1000};
    return 0;
}

std::time_t time(std::time_t* copy) noexcept {
    ::timespec exactly{};
    clock_gettime(CLOCK_REALTIME, &exactly);
    if (copy != nullptr) *copy = exactly.tv_sec;
    return exactly.tv_sec;
}
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
