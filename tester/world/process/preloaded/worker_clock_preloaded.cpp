// Preloaded into workers. Their clocks show what the ClockPage says. Every wait with a timeout is
// cut into slices, and a signal ends the slice when the clock has passed the timeout. It also notes
// where the worker connects.
//
// Every wait with an absolute deadline must be replaced, or the kernel gets a time that is hours
// ahead. tests/tester/timed_waits.py lists all timed waits of the C library.
//
// It is built without the C++ library, and uses whichever C library the worker has.

#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <mqueue.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/un.h>
#include <threads.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <csignal>
#include <cstdarg>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <limits>
#include <utility>

#include "tester/world/process/preloaded/worker_clock_preloaded.h"

using namespace redeliver::tester::preloaded;

namespace {

using redeliver::tester::ClockPage;

__attribute__((constructor)) void map_page() {
    library_clock = next<::clock_gettime>("clock_gettime");
    const char* const path = std::getenv(ClockPage::variable);
    const int file = path ? ::open(path, O_RDWR | O_CLOEXEC) : -1;
    if (file < 0) return;
    void* const data = ::mmap(nullptr, sizeof *page, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    ::close(file);
    if (data == MAP_FAILED) return;
    page = static_cast<ClockPage*>(data);
    inherit_alarm();
}

/// What the thread's next look at the monotonic clock does not show yet.
__attribute__((tls_model("initial-exec"))) thread_local Nanoseconds unseen_step = 0;
/// What the thread's last look did not show.
__attribute__((tls_model("initial-exec"))) thread_local Nanoseconds hidden_step = 0;

/// Python may look at the clock only to wait a few milliseconds for its interpreter lock. That is
/// not the event loop's look, so the step stays unseen. Returns the deadline on the true clock.
Nanoseconds keep_step_unseen(::clockid_t clock, Nanoseconds deadline) {
    constexpr Nanoseconds brief = 10 * millisecond;
    const Nanoseconds step = std::exchange(hidden_step, 0);
    if (step == 0 || clock != CLOCK_MONOTONIC || deadline + step > now(clock) + brief)
        return deadline;
    unseen_step = step;
    return deadline + step;
}

std::atomic<bool> has_connected = false;

/// One wait with a timeout. redeliver sees its deadline for as long as it lasts.
class Wait {
public:
    Wait(::clockid_t clock, Nanoseconds deadline) : clock_(clock), deadline_(deadline) {
        constexpr std::size_t max_probes = 32;
        const int thread = static_cast<int>(kernel(SYS_gettid));
        // A signal handler that has jumped out of a wait has left its slot behind.
        for (std::size_t i = 0; i < max_probes; ++i)
            if (auto& slot =
                    page->waits[(static_cast<std::size_t>(thread) + i) % page->waits.size()];
                slot.thread == thread)
                release(slot);
        slot_ = claim_slot(thread);
        if (!slot_) return;
        slot_->deadline =
            page->stands ? deadline_ - offset_of(clock_) : now(CLOCK_MONOTONIC) + left();
        describe(*slot_, left());
        slot_->has_connected = has_connected.load();
        slot_->process = handles_wake_signal() ? static_cast<int>(kernel(SYS_getpid)) : 0;
    }
    explicit Wait(Nanoseconds timeout) : Wait(CLOCK_MONOTONIC, now(CLOCK_MONOTONIC) + timeout) {}
    ~Wait() {
        slice_end = nullptr;
        if (int count = timeouts_under_alarm; count != no_alarm && left() == 0)
            timeouts_under_alarm.compare_exchange_strong(count, count + 1);
        if (slot_) release(*slot_);
    }
    Wait(const Wait&) = delete;
    Wait& operator=(const Wait&) = delete;

    Nanoseconds left() const { return std::max<Nanoseconds>(deadline_ - now(clock_), 0); }

    /// 0 once the wait has timed out.
    Nanoseconds slice() const {
        const bool is_postponed = slot_ && slot_->postponements > 0;
        const Nanoseconds time =
            std::clamp<Nanoseconds>(is_postponed ? slot_->deadline - now(CLOCK_MONOTONIC) : left(),
                                    0, ClockPage::longest_slice);
        if (page->holds_timeouts && ahead() != ahead_at_start_) return ClockPage::longest_slice;
        if (time == 0 || !page->stands) return time;
        return slot_ && slot_->process != 0 ? ClockPage::longest_slice : millisecond;
    }
    /// Returns the end of the next slice on the machine's clock.
    const ::timespec* begin_slice() {
        end_ = split(machine_time(clock_) + slice());
        slice_end = &end_;
        return &end_;
    }

private:
    ::clockid_t clock_;
    Nanoseconds deadline_;
    Nanoseconds ahead_at_start_ = ahead();
    ClockPage::Wait* slot_ = nullptr;
    ::timespec end_{};
};

/// Calls `poll(timeout, signal_mask)` until it returns anything but 0 or the time is over. Signals
/// are blocked between the slices, because one that arrived there would not interrupt the wait.
template <class Poll>
int poll_in_slices(const Wait& wait, const ::sigset_t* mask, Poll poll) {
    ::sigset_t all;
    ::sigset_t before;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &before);
    ::sigset_t during = mask ? *mask : before;
    ::sigdelset(&during, ClockPage::wake_signal);
    int result = 0;
    int error = 0;
    // The last call has no timeout, and finds a reply that came with the new time.
    for (Nanoseconds slice = 1; result == 0 && slice > 0;) {
        slice = wait.slice();
        was_woken = false;
        result = poll(split(slice), &during);
        error = errno;
        if (result < 0 && error == EINTR && was_woken) result = 0;
        while (page->is_moving) kernel(SYS_futex, address(&page->is_moving), FUTEX_WAIT, 1);
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    errno = error;
    return result;
}

bool is_timed(const ::timespec* time) {
    return page && time && time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < second &&
           count(*time) > 0;
}

int select_in_slices(const Wait& wait, int size, const std::array<::fd_set*, 3>& sets,
                     const ::sigset_t* mask) {
    // A call that times out clears the sets. Callers may pass sets of any size.
    const std::size_t words =
        static_cast<std::size_t>(std::max(size, 0)) / NFDBITS + (size % NFDBITS > 0 ? 1 : 0);
    auto* const copy = static_cast<long*>(__builtin_alloca(sets.size() * words * sizeof(long)));
    const auto bits = [&](std::size_t set) { return reinterpret_cast<long*>(sets[set]); };
    for (std::size_t i = 0; i < sets.size(); ++i)
        if (sets[i]) std::copy_n(bits(i), words, copy + i * words);
    return poll_in_slices(wait, mask, [&](::timespec slice, const ::sigset_t* signals) {
        for (std::size_t i = 0; i < sets.size(); ++i)
            if (sets[i]) std::copy_n(copy + i * words, words, bits(i));
        return next<::pselect>("pselect")(size, sets[0], sets[1], sets[2], &slice, signals);
    });
}

/// Calls `attempt(end)` until it returns anything but `timed_out`, or the time is over.
template <class Attempt>
int lock_in_slices(::clockid_t clock, const ::timespec* time, int timed_out, Attempt attempt) {
    if (!is_timed(time)) return attempt(time);
    const Wakeable wakeable;
    Wait wait(clock, count(*time));
    while (true) {
        const int result = attempt(wait.begin_slice());
        if (result != timed_out || wait.slice() == 0) return result;
    }
}

/// The same for a function that returns -1 and sets errno, and that a signal can interrupt.
template <class Attempt>
auto acquire_in_slices(::clockid_t clock, const ::timespec* time, Attempt attempt) {
    decltype(attempt(time)) result = 0;
    lock_in_slices(clock, time, ETIMEDOUT, [&](const ::timespec* end) {
        was_woken = false;
        result = attempt(end);
        if (result < 0 && errno == EINTR && was_woken) errno = ETIMEDOUT;
        return result < 0 ? errno : 0;
    });
    return result;
}

/// For a function of pthreads whose last parameter is the deadline.
template <auto Replacement, class... Arguments>
int pthread_in_slices(const char* name, ::clockid_t clock, const ::timespec* time,
                      Arguments... arguments) {
    return lock_in_slices(clock, time, ETIMEDOUT, [&](const ::timespec* end) {
        return next<Replacement>(name)(arguments..., end);
    });
}

/// Reports a spurious wake-up after one slice. Waiting again in here could miss a notification.
template <class Attempt>
int wait_one_slice(::clockid_t clock, const ::timespec* time, int timed_out, Attempt attempt) {
    if (!is_timed(time)) return attempt(time);
    const Wakeable wakeable;
    Wait wait(clock, keep_step_unseen(clock, count(*time)));
    const int result = attempt(wait.begin_slice());
    return result == timed_out && wait.slice() > 0 ? 0 : result;
}

void note_peer(const ::sockaddr* peer, std::size_t size) {
    has_connected = true;
    // Callers leave garbage in the padding, and behind a path.
    if (peer->sa_family == AF_INET) size = offsetof(::sockaddr_in, sin_zero);
    if (constexpr std::size_t path = offsetof(::sockaddr_un, sun_path); peer->sa_family == AF_UNIX)
        size = path + ::strnlen(reinterpret_cast<const char*>(peer) + path, size - path);
    ::sockaddr_storage clean{};
    std::memcpy(&clean, peer, std::min(size, sizeof clean));
    for (const ClockPage::Peer& known : page->peers)
        if (known.is_written && std::memcmp(&known.address, &clean, sizeof clean) == 0) return;
    if (const std::size_t slot = page->peer_count++; slot < page->peers.size()) {
        page->peers[slot].address = clean;
        page->peers[slot].is_written = true;
    }
}

/// Up to version 21, gunicorn's workers show that they are alive by changing the mode of such a
/// file. The master compares the time of that change with its own clock, and kills those that lag.
bool is_heartbeat_file(const struct ::stat& status) {
    return page && S_ISREG(status.st_mode) && status.st_nlink == 0 && status.st_size == 0;
}

int read_status(int file, void* buffer) {
    if (const long result = kernel(SYS_fstat, file, address(buffer)); result != 0)
        return static_cast<int>(with_errno(result));
    auto& status = *static_cast<struct ::stat*>(buffer);
    // Nothing can set the time of a change, so fchmod below keeps it as that of the last write.
    if (is_heartbeat_file(status))
        status.st_ctim =
            (status.st_mode & S_IRUSR) != 0 ? split(now(CLOCK_REALTIME)) : status.st_mtim;
    return 0;
}

}  // namespace

// The C library fixes the types of these parameters, and has other names for them.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,misc-const-correctness)
extern "C" {

int clock_gettime(::clockid_t clock, ::timespec* time) noexcept {
    const int result = read_machine_clock(clock, time);
    const Nanoseconds unseen = clock == CLOCK_MONOTONIC ? std::exchange(unseen_step, 0) : 0;
    hidden_step = unseen;
    if (result == 0 && page && !counts_cpu_time(clock)) *time = split(read_clock(clock) - unseen);
    return result;
}

// glibc declares that `time` is never null. Under that declaration, the compiler drops the check.
int read_time_of_day(::timeval* time, void* zone) asm("gettimeofday");
int read_time_of_day(::timeval* time, void* zone) {
    if (zone) kernel(SYS_gettimeofday, 0, address(zone));
    const ::timespec exact = split(read_clock(CLOCK_REALTIME));
    if (time) *time = {exact.tv_sec, exact.tv_nsec / microsecond};
    return 0;
}

std::time_t time(std::time_t* copy) noexcept {
    const std::time_t seconds = read_clock(CLOCK_REALTIME) / second;
    if (copy) *copy = seconds;
    return seconds;
}

int timespec_get(::timespec* time, int base) noexcept {
    *time = split(read_clock(CLOCK_REALTIME));
    return base;
}

int ppoll(::pollfd* files, ::nfds_t size, const ::timespec* timeout, const ::sigset_t* mask) {
    auto* const real = next<::ppoll>("ppoll");
    if (!is_timed(timeout)) return real(files, size, timeout, mask);
    return poll_in_slices(Wait(count(*timeout)), mask,
                          [&](::timespec slice, const ::sigset_t* signals) {
                              return real(files, size, &slice, signals);
                          });
}

int poll(::pollfd* files, ::nfds_t size, int milliseconds) {
    const ::timespec timeout = split(milliseconds * millisecond);
    return ppoll(files, size, milliseconds < 0 ? nullptr : &timeout, nullptr);
}

// With _FORTIFY_SOURCE, programs call these two in place of poll and ppoll.
// NOLINTBEGIN(bugprone-reserved-identifier)
int __poll_chk(::pollfd* files, ::nfds_t size, int milliseconds, std::size_t /*room*/) {
    return poll(files, size, milliseconds);
}

int __ppoll_chk(::pollfd* files, ::nfds_t size, const ::timespec* timeout, const ::sigset_t* mask,
                std::size_t /*room*/) {
    return ppoll(files, size, timeout, mask);
}
// NOLINTEND(bugprone-reserved-identifier)

int pselect(int size, ::fd_set* read, ::fd_set* write, ::fd_set* except, const ::timespec* timeout,
            const ::sigset_t* mask) {
    if (!is_timed(timeout))
        return next<::pselect>("pselect")(size, read, write, except, timeout, mask);
    return select_in_slices(Wait(count(*timeout)), size, {read, write, except}, mask);
}

int select(int size, ::fd_set* read, ::fd_set* write, ::fd_set* except, ::timeval* timeout) {
    const ::timespec exact =
        timeout ? ::timespec{timeout->tv_sec, timeout->tv_usec * microsecond} : ::timespec{};
    if (!timeout || !is_timed(&exact))
        return next<::select>("select")(size, read, write, except, timeout);
    const Wait wait(count(exact));
    const int result = select_in_slices(wait, size, {read, write, except}, nullptr);
    const ::timespec left = split(wait.left());
    *timeout = {left.tv_sec, left.tv_nsec / microsecond};
    return result;
}

int epoll_pwait(int file, ::epoll_event* events, int size, int milliseconds,
                const ::sigset_t* mask) {
    auto* const real = next<::epoll_pwait>("epoll_pwait");
    unseen_step = 0;
    if (!page || milliseconds <= 0) return real(file, events, size, milliseconds, mask);
    const Nanoseconds before = ahead();
    const int ready = poll_in_slices(
        Wait(milliseconds * millisecond), mask, [&](::timespec slice, const ::sigset_t* signals) {
            const Nanoseconds time = count(slice) + millisecond - 1;
            return real(file, events, size, static_cast<int>(time / millisecond), signals);
        });
    // An event loop like asyncio looks for timeouts before it hands a reply on. For that one look,
    // a reply that came with a step of the clock has come just before the step.
    if (ready > 0) unseen_step = ahead() - before;
    return ready;
}

int epoll_wait(int file, ::epoll_event* events, int size, int milliseconds) {
    return epoll_pwait(file, events, size, milliseconds, nullptr);
}

int clock_nanosleep(::clockid_t clock, int flags, const ::timespec* time, ::timespec* rest) {
    if (!is_timed(time) || counts_cpu_time(clock))
        return next<::clock_nanosleep>("clock_nanosleep")(clock, flags, time, rest);
    const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
    const Wait wait(clock, count(*time) + (is_absolute ? 0 : now(clock)));
    const int result = poll_in_slices(wait, nullptr, [](::timespec slice, const ::sigset_t* mask) {
        return next<::ppoll>("ppoll")(nullptr, 0, &slice, mask);
    });
    if (result == 0) return 0;
    if (rest && !is_absolute) *rest = split(wait.left());
    return EINTR;
}

int nanosleep(const ::timespec* time, ::timespec* rest) {
    return static_cast<int>(with_errno(-clock_nanosleep(CLOCK_MONOTONIC, 0, time, rest)));
}

int thrd_sleep(const ::timespec* time, ::timespec* rest) {
    const int error = clock_nanosleep(CLOCK_REALTIME, 0, time, rest);
    return error == 0 ? 0 : error == EINTR ? -1 : -2;
}

int usleep(::useconds_t microseconds) {
    const ::timespec time = split(microseconds * microsecond);
    return nanosleep(&time, nullptr);
}

unsigned sleep(unsigned seconds) {
    ::timespec time = {seconds, 0};
    return nanosleep(&time, &time) == 0 ? 0 : static_cast<unsigned>(time.tv_sec);
}

int sem_clockwait(::sem_t* semaphore, ::clockid_t clock, const ::timespec* time) {
    return acquire_in_slices(clock, time, [&](const ::timespec* end) {
        return next<::sem_clockwait>("sem_clockwait")(semaphore, clock, end);
    });
}

int sem_timedwait(::sem_t* semaphore, const ::timespec* time) {
    return acquire_in_slices(CLOCK_REALTIME, time, [&](const ::timespec* end) {
        return next<::sem_timedwait>("sem_timedwait")(semaphore, end);
    });
}

int pthread_cond_clockwait(::pthread_cond_t* condition, ::pthread_mutex_t* mutex, ::clockid_t clock,
                           const ::timespec* time) {
    return wait_one_slice(clock, time, ETIMEDOUT, [&](const ::timespec* end) {
        return next<::pthread_cond_clockwait>("pthread_cond_clockwait")(condition, mutex, clock,
                                                                        end);
    });
}

int pthread_cond_timedwait(::pthread_cond_t* condition, ::pthread_mutex_t* mutex,
                           const ::timespec* time) {
    // Without a version, dlsym may find the function for an older kind of condition variable.
    auto* const real = next<::pthread_cond_timedwait>("pthread_cond_timedwait", "GLIBC_2.3.2");
    return wait_one_slice(clock_of(*time), time, ETIMEDOUT,
                          [&](const ::timespec* end) { return real(condition, mutex, end); });
}

int cnd_timedwait(::cnd_t* condition, ::mtx_t* mutex, const ::timespec* time) {
    return wait_one_slice(CLOCK_REALTIME, time, thrd_timedout, [&](const ::timespec* end) {
        return next<::cnd_timedwait>("cnd_timedwait")(condition, mutex, end);
    });
}

int pthread_mutex_timedlock(::pthread_mutex_t* mutex, const ::timespec* time) noexcept {
    return pthread_in_slices<::pthread_mutex_timedlock>(__func__, CLOCK_REALTIME, time, mutex);
}

int pthread_mutex_clocklock(::pthread_mutex_t* mutex, ::clockid_t clock,
                            const ::timespec* time) noexcept {
    return pthread_in_slices<::pthread_mutex_clocklock>(__func__, clock, time, mutex, clock);
}

int pthread_rwlock_timedrdlock(::pthread_rwlock_t* lock, const ::timespec* time) noexcept {
    return pthread_in_slices<::pthread_rwlock_timedrdlock>(__func__, CLOCK_REALTIME, time, lock);
}

int pthread_rwlock_clockrdlock(::pthread_rwlock_t* lock, ::clockid_t clock,
                               const ::timespec* time) noexcept {
    return pthread_in_slices<::pthread_rwlock_clockrdlock>(__func__, clock, time, lock, clock);
}

int pthread_rwlock_timedwrlock(::pthread_rwlock_t* lock, const ::timespec* time) noexcept {
    return pthread_in_slices<::pthread_rwlock_timedwrlock>(__func__, CLOCK_REALTIME, time, lock);
}

int pthread_rwlock_clockwrlock(::pthread_rwlock_t* lock, ::clockid_t clock,
                               const ::timespec* time) noexcept {
    return pthread_in_slices<::pthread_rwlock_clockwrlock>(__func__, clock, time, lock, clock);
}

int pthread_timedjoin_np(::pthread_t thread, void** result, const ::timespec* time) {
    return pthread_in_slices<::pthread_timedjoin_np>(__func__, CLOCK_REALTIME, time, thread,
                                                     result);
}

int pthread_clockjoin_np(::pthread_t thread, void** result, ::clockid_t clock,
                         const ::timespec* time) {
    return pthread_in_slices<::pthread_clockjoin_np>(__func__, clock, time, thread, result, clock);
}

int mtx_timedlock(::mtx_t* mutex, const ::timespec* time) {
    return lock_in_slices(CLOCK_REALTIME, time, thrd_timedout, [&](const ::timespec* end) {
        return next<::mtx_timedlock>("mtx_timedlock")(mutex, end);
    });
}

int mq_timedsend(::mqd_t queue, const char* bytes, std::size_t size, unsigned priority,
                 const ::timespec* time) {
    return acquire_in_slices(CLOCK_REALTIME, time, [&](const ::timespec* end) {
        return posix_function<::mq_timedsend>("mq_timedsend")(queue, bytes, size, priority, end);
    });
}

::ssize_t mq_timedreceive(::mqd_t queue, char* bytes, std::size_t size, unsigned* priority,
                          const ::timespec* time) {
    return acquire_in_slices(CLOCK_REALTIME, time, [&](const ::timespec* end) {
        return posix_function<::mq_timedreceive>("mq_timedreceive")(queue, bytes, size, priority,
                                                                    end);
    });
}

int setsockopt(int file, int level, int name, const void* value, ::socklen_t size) noexcept {
    if (page && level == SOL_SOCKET && name == SO_RCVTIMEO) page->has_socket_timeouts = true;
    return next<::setsockopt>("setsockopt")(file, level, name, value, size);
}

#if defined(__x86_64__) || defined(__aarch64__)
int fstat(int file, struct ::stat* status) noexcept { return read_status(file, status); }
int fstat64(int file, struct ::stat64* status) noexcept { return read_status(file, status); }
/// Programs that were built before glibc 2.33 call this one.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
int __fxstat64(int /*version*/, int file, void* status) noexcept {
    return read_status(file, status);
}

int fchmod(int file, ::mode_t mode) noexcept {
    const long result = kernel(SYS_fchmod, file, mode);
    if (struct ::stat status{};
        result == 0 && read_status(file, &status) == 0 && is_heartbeat_file(status)) {
        const std::array<::timespec, 2> times = {{{0, UTIME_OMIT}, split(now(CLOCK_REALTIME))}};
        kernel(SYS_utimensat, file, 0, address(times.data()));
    }
    return static_cast<int>(with_errno(result));
}
#endif

int connect(int file, const ::sockaddr* peer, ::socklen_t size) {
    const int result = next<::connect>("connect")(file, peer, size);
    if (page && (result == 0 || errno == EINPROGRESS || errno == ECONNREFUSED) &&
        (peer->sa_family == AF_INET || peer->sa_family == AF_INET6)) {
        // Both families have the port in the same place.
        const std::uint16_t port = ntohs(reinterpret_cast<const ::sockaddr_in*>(peer)->sin_port);
        ++page->connects[port % page->connects.size()];
    }
    if (!page || (result != 0 && errno != EINPROGRESS)) return result;
    int type = 0;
    ::socklen_t type_size = sizeof type;
    kernel(SYS_getsockopt, file, SOL_SOCKET, SO_TYPE, address(&type), address(&type_size));
    if (type == SOCK_STREAM) note_peer(peer, size);
    return result;
}

/// Rust and the C++ library wait for a futex through this function.
long syscall(long number, ...) noexcept {
    std::array<long, 6> words;
    std::va_list list;
    va_start(list, number);
    for (long& word : words) word = va_arg(list, long);
    va_end(list);
    const auto call = [&](long fourth) {
        return with_errno(kernel(number, words[0], words[1], words[2], fourth, words[4], words[5]));
    };
    if (number == SYS_clock_gettime)
        return clock_gettime(static_cast<::clockid_t>(words[0]),
                             std::bit_cast<::timespec*>(words[1]));
    const int first = static_cast<int>(words[0]);
    if (number == SYS_timerfd_create) return timerfd_create(first, static_cast<int>(words[1]));
    if (number == SYS_timerfd_gettime)
        return timerfd_gettime(first, std::bit_cast<::itimerspec*>(words[1]));
    if (number == SYS_timerfd_settime)
        return timerfd_settime(first, static_cast<int>(words[1]),
                               std::bit_cast<::itimerspec*>(words[2]),
                               std::bit_cast<::itimerspec*>(words[3]));
    const int operation = static_cast<int>(words[1]) & FUTEX_CMD_MASK;
    const auto* const time = std::bit_cast<const ::timespec*>(words[3]);
    const bool is_wait = operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET;
    if (number != SYS_futex || !is_wait || !is_timed(time)) return call(words[3]);

    const bool is_absolute = operation == FUTEX_WAIT_BITSET;
    const ::clockid_t clock =
        (words[1] & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
    const Wakeable wakeable;
    Wait wait(clock, count(*time) + (is_absolute ? 0 : now(clock)));
    const ::timespec slice = split(wait.slice());
    const long result = call(address(is_absolute ? wait.begin_slice() : &slice));
    return result < 0 && errno == ETIMEDOUT && wait.slice() > 0 ? 0 : result;
}
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name,misc-const-correctness)
