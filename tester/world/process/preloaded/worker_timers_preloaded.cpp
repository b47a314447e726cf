// The part of the preloaded clock that runs alarm, setitimer, POSIX timers and timerfd. The
// kernel's timer stays disarmed. A thread, which starts with the process's first timer, fires it
// when the worker's clock reaches the deadline.

#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <bit>

#include "tester/world/process/preloaded/worker_clock_preloaded.h"

// Before glibc 2.34, only programs with threads have it.
#pragma weak pthread_create

using namespace redeliver::tester::preloaded;
using redeliver::tester::ClockPage;

namespace {

struct Timer {
    enum class Kind : std::uint8_t { unused, alarm, posix, file };
    Kind kind = Kind::unused;
    /// The descriptor or the `timer_t`.
    long id = 0;
    ::clockid_t clock = 0;
    /// Null unless it is armed.
    ClockPage::Wait* slot = nullptr;
    /// On the monotonic clock.
    Nanoseconds deadline = 0;
    Nanoseconds interval = 0;
    /// As last reported to the program.
    std::int64_t expirations = 0;
};

std::array<Timer, 256> timers;
/// The process to which `timers` belong. A forked child inherits neither timers nor threads.
std::atomic<long> owner = 0;
std::atomic<int> firing_thread = 0;
/// A futex that counts the changes of `timers`.
std::atomic<int> changes = 0;

/// Guards `timers`. It blocks all signals, because their handlers may set timers.
class Lock {
public:
    Lock() {
        ::sigset_t all;
        ::sigfillset(&all);
        ::pthread_sigmask(SIG_BLOCK, &all, &signals_);
        // A lock that was held during a fork has the parent's id, and so counts as free.
        const long process = kernel(SYS_getpid);
        while (holder.exchange(process) == process) kernel(SYS_sched_yield);
        if (owner.exchange(process) == process) return;
        timers.fill({});
        firing_thread = 0;
    }
    ~Lock() {
        holder = 0;
        ::pthread_sigmask(SIG_SETMASK, &signals_, nullptr);
    }
    Lock(const Lock&) = delete;
    Lock& operator=(const Lock&) = delete;

private:
    static inline std::atomic<long> holder = 0;
    ::sigset_t signals_{};
};

Timer* find(Timer::Kind kind, long id) {
    for (Timer& timer : timers)
        if (timer.kind == kind && timer.id == id) return &timer;
    return nullptr;
}

void disarm(Timer& timer) {
    if (timer.slot) release(*std::exchange(timer.slot, nullptr));
    if (timer.kind == Timer::Kind::alarm) timeouts_under_alarm = no_alarm;
}

void forget(Timer* timer) {
    if (!timer) return;
    disarm(*timer);
    *timer = {};
}

/// Null if the process has too many timers.
Timer* add(Timer::Kind kind, long id, ::clockid_t clock) {
    forget(find(kind, id));
    Timer* const timer = find(Timer::Kind::unused, 0);
    if (timer) *timer = {.kind = kind, .id = id, .clock = clock};
    return timer;
}

constexpr ::itimerspec at_once = {{0, 0}, {0, 1}};

/// Returns false if the program has closed the file.
bool fire_file(Timer& timer, std::int64_t expirations) {
    if (::itimerspec ignored{}; kernel(SYS_timerfd_gettime, timer.id, address(&ignored)) != 0)
        return false;
    ::pollfd unread = {static_cast<int>(timer.id), POLLIN, 0};
    timer.expirations = expirations + (::poll(&unread, 1, 0) > 0 ? timer.expirations : 0);
    // TFD_IOC_SET_TICKS, which a kernel may be built without.
    constexpr long set_ticks = _IOW('T', 0, std::uint64_t);
    if (kernel(SYS_ioctl, timer.id, set_ticks, address(&timer.expirations)) != 0)
        kernel(SYS_timerfd_settime, timer.id, 0, address(&at_once));
    return true;
}

void fire_posix(Timer& timer, std::int64_t expirations) {
    // NOLINTNEXTLINE(misc-const-correctness): the C library takes no pointer to const.
    auto* const id = std::bit_cast<::timer_t>(timer.id);
    timer.expirations = expirations;
    posix_function<::timer_settime>("timer_settime")(id, 0, &at_once, nullptr);
    // The process must not seem asleep before the signal is there.
    ::itimerspec left = at_once;
    while (count(left.it_value) > 0 &&
           posix_function<::timer_gettime>("timer_gettime")(id, &left) == 0) {}
}

void fire(Timer& timer, Nanoseconds time) {
    const std::int64_t expirations =
        1 + (timer.interval > 0 ? (time - timer.deadline) / timer.interval : 0);
    if (timer.kind == Timer::Kind::alarm)
        kernel(SYS_kill, owner, SIGALRM);
    else if (timer.kind == Timer::Kind::posix)
        fire_posix(timer, expirations);
    else if (!fire_file(timer, expirations))
        return forget(&timer);
    if (timer.interval == 0) return disarm(timer);
    timer.slot->deadline = timer.deadline += expirations * timer.interval;
}

/// Returns how long the firing thread may sleep, or 0 if no timer is armed.
Nanoseconds fire_due_timers() {
    const Lock lock;
    const Nanoseconds time = now(CLOCK_MONOTONIC);
    const bool is_held = page->holds_timeouts;
    Nanoseconds sleep = 0;
    for (Timer& timer : timers) {
        if (timer.slot && timer.deadline <= time && !is_held) fire(timer, time);
        if (!timer.slot) continue;
        if (sleep == 0)
            sleep = handles_wake_signal() && !is_held ? ClockPage::longest_slice : millisecond;
        if (!page->stands && !is_held) sleep = std::min(sleep, timer.deadline - time);
    }
    return sleep;
}

void* fire_timers(void* /*unused*/) {
    kernel(SYS_prctl, PR_SET_NAME, address(ClockPage::timer_thread));
    const Wakeable wakeable;
    firing_thread = static_cast<int>(kernel(SYS_gettid));
    while (true) {
        const int seen = changes;
        const ::timespec sleep = split(fire_due_timers());
        kernel(SYS_futex, address(&changes), FUTEX_WAIT_PRIVATE, seen,
               count(sleep) > 0 ? address(&sleep) : 0);
    }
}

/// The thread inherits the lock's mask, and so takes none of the program's signals.
bool start_firing_thread() {
    if (firing_thread != 0) return true;
    ::pthread_t thread{};
    if (!&::pthread_create || ::pthread_create(&thread, nullptr, fire_timers, nullptr) != 0)
        return false;
    while (firing_thread == 0) kernel(SYS_sched_yield);
    return true;
}

void arm(Timer& timer, Nanoseconds length) {
    timer.slot = start_firing_thread() ? claim_slot(firing_thread) : nullptr;
    if (!timer.slot) return;
    ClockPage::Wait& slot = *timer.slot;
    slot.deadline = timer.deadline = now(CLOCK_MONOTONIC) + length;
    slot.length = std::max(length, timer.interval);
    slot.is_timer = true;
    slot.is_alarm = timer.kind == Timer::Kind::alarm && timer.interval == 0;
    if (timer.interval > 0)
        slot.purpose = timer.interval < longest_poll ? Purpose::poll : Purpose::schedule;
    else if (timer.kind != Timer::Kind::file && length >= second)
        slot.purpose = Purpose::watchdog;
    else
        describe(slot, length);
    if (slot.is_alarm) timeouts_under_alarm = 0;
    slot.process = handles_wake_signal() ? static_cast<int>(owner) : 0;
}

/// Leaves `setting` as the kernel has filled it, unless the timer is armed here.
void read_timer(const Timer* timer, ::itimerspec* setting) {
    if (timer && timer->slot && setting)
        *setting = {split(timer->interval),
                    split(std::max(timer->deadline - now(CLOCK_MONOTONIC), microsecond))};
}

bool is_valid(const ::timespec& time) {
    return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < second;
}

/// `set_in_kernel(setting, old)` sets the real timer to a relative time.
template <class Set>
int set_timer(Timer* timer, bool is_absolute, const ::itimerspec& setting, ::itimerspec* old,
              Set set_in_kernel) {
    if (!is_valid(setting.it_value) || !is_valid(setting.it_interval))
        return static_cast<int>(with_errno(-EINVAL));
    const Nanoseconds interval = count(setting.it_interval);
    Nanoseconds length = count(setting.it_value);
    if (length > 0 && is_absolute)
        length = std::max<Nanoseconds>(
            length - now(timer ? timer->clock : clock_of(setting.it_value)), 1);
    // Event loops wake themselves with a deadline that has passed, which must take no time.
    const bool is_due = length == 1 && interval == 0;
    if (set_in_kernel(is_due ? at_once : ::itimerspec{}, old) != 0) return -1;
    read_timer(timer, old);
    if (timer) {
        disarm(*timer);
        timer->interval = interval;
        if (length > 0 && !is_due) arm(*timer, length);
        ++changes;
        kernel(SYS_futex, address(&changes), FUTEX_WAKE_PRIVATE, 1);
    }
    if (length == 0 || is_due || (timer && timer->slot)) return 0;
    page->has_kernel_timers = true;
    return set_in_kernel({split(interval), split(length)}, nullptr);
}

::itimerspec in_nanoseconds(const ::itimerval& time) {
    return {{time.it_interval.tv_sec, time.it_interval.tv_usec * microsecond},
            {time.it_value.tv_sec, time.it_value.tv_usec * microsecond}};
}

::itimerval in_microseconds(const ::itimerspec& time) {
    return {{time.it_interval.tv_sec, time.it_interval.tv_nsec / microsecond},
            {time.it_value.tv_sec, time.it_value.tv_nsec / microsecond}};
}

int set_kernel_alarm(const ::itimerspec& setting, ::itimerspec* old) {
    const ::itimerval value = in_microseconds(setting);
    ::itimerval before{};
    const long result = kernel(SYS_setitimer, ITIMER_REAL, address(&value), address(&before));
    if (old) *old = in_nanoseconds(before);
    return static_cast<int>(with_errno(result));
}

int set_alarm(const ::itimerspec& setting, ::itimerspec* old) {
    // A child of vfork may cancel its alarm, and shares its parent's memory.
    if (!page || (count(setting.it_value) == 0 && owner != kernel(SYS_getpid)))
        return set_kernel_alarm(setting, old);
    const Lock lock;
    Timer* const timer = find(Timer::Kind::alarm, 0);
    return set_timer(timer ? timer : add(Timer::Kind::alarm, 0, CLOCK_MONOTONIC), false, setting,
                     old, set_kernel_alarm);
}

}  // namespace

void redeliver::tester::preloaded::inherit_alarm() {
    const long process = kernel(SYS_getpid);
    for (ClockPage::Wait& slot : page->waits) {
        if (slot.process != process || !slot.is_alarm) continue;
        const Nanoseconds left = std::max(slot.deadline - now(CLOCK_MONOTONIC), microsecond);
        release(slot);
        set_alarm({{}, split(left)}, nullptr);
        return;
    }
}

// The C library fixes the types of these parameters, and has other names for them.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name,misc-const-correctness)
extern "C" {

unsigned alarm(unsigned seconds) noexcept {
    ::itimerspec old{};
    set_alarm({{}, {seconds, 0}}, &old);
    const Nanoseconds left = count(old.it_value);
    return left == 0 ? 0 : static_cast<unsigned>(std::max(left + second / 2, second) / second);
}

::useconds_t ualarm(::useconds_t first, ::useconds_t interval) noexcept {
    ::itimerspec old{};
    set_alarm({split(interval * microsecond), split(first * microsecond)}, &old);
    return static_cast<::useconds_t>(count(old.it_value) / microsecond);
}

int setitimer(int which, const ::itimerval* setting, ::itimerval* old) noexcept {
    if (which != ITIMER_REAL)
        return static_cast<int>(
            with_errno(kernel(SYS_setitimer, which, address(setting), address(old))));
    ::itimerspec before{};
    const int result = set_alarm(setting ? in_nanoseconds(*setting) : ::itimerspec{}, &before);
    if (result == 0 && old) *old = in_microseconds(before);
    return result;
}

int getitimer(int which, ::itimerval* setting) noexcept {
    const long result = kernel(SYS_getitimer, which, address(setting));
    if (result != 0 || which != ITIMER_REAL) return static_cast<int>(with_errno(result));
    const Lock lock;
    ::itimerspec exact = in_nanoseconds(*setting);
    read_timer(find(Timer::Kind::alarm, 0), &exact);
    *setting = in_microseconds(exact);
    return 0;
}

int timer_create(::clockid_t clock, ::sigevent* event, ::timer_t* id) noexcept {
    const int result = posix_function<::timer_create>("timer_create")(clock, event, id);
    if (result != 0 || !page || counts_cpu_time(clock)) return result;
    const Lock lock;
    if (!add(Timer::Kind::posix, address(*id), clock)) page->has_kernel_timers = true;
    return 0;
}

int timer_delete(::timer_t id) noexcept {
    const Lock lock;
    forget(find(Timer::Kind::posix, address(id)));
    return posix_function<::timer_delete>("timer_delete")(id);
}

int timer_settime(::timer_t id, int flags, const ::itimerspec* setting,
                  ::itimerspec* old) noexcept {
    auto* const real = posix_function<::timer_settime>("timer_settime");
    const Lock lock;
    Timer* const timer = find(Timer::Kind::posix, address(id));
    if (!timer || !setting) return real(id, flags, setting, old);
    return set_timer(timer, (flags & TIMER_ABSTIME) != 0, *setting, old,
                     [&](const ::itimerspec& value, ::itimerspec* before) {
                         return real(id, 0, &value, before);
                     });
}

int timer_gettime(::timer_t id, ::itimerspec* setting) noexcept {
    if (posix_function<::timer_gettime>("timer_gettime")(id, setting) != 0) return -1;
    const Lock lock;
    read_timer(find(Timer::Kind::posix, address(id)), setting);
    return 0;
}

int timer_getoverrun(::timer_t id) noexcept {
    const Lock lock;
    const Timer* const timer = find(Timer::Kind::posix, address(id));
    if (!timer || timer->expirations == 0)
        return posix_function<::timer_getoverrun>("timer_getoverrun")(id);
    return static_cast<int>(
        std::min<std::int64_t>(timer->expirations - 1, std::numeric_limits<int>::max()));
}

int timerfd_create(::clockid_t clock, int flags) noexcept {
    const long file = kernel(SYS_timerfd_create, clock, flags);
    if (file >= 0 && page) {
        const Lock lock;
        add(Timer::Kind::file, file, clock);
    }
    return static_cast<int>(with_errno(file));
}

int timerfd_settime(int file, int flags, const ::itimerspec* setting, ::itimerspec* old) noexcept {
    if (!page || !setting)
        return static_cast<int>(
            with_errno(kernel(SYS_timerfd_settime, file, flags, address(setting), address(old))));
    const Lock lock;
    return set_timer(find(Timer::Kind::file, file), (flags & TFD_TIMER_ABSTIME) != 0, *setting, old,
                     [&](const ::itimerspec& value, ::itimerspec* before) {
                         return static_cast<int>(with_errno(kernel(
                             SYS_timerfd_settime, file, 0, address(&value), address(before))));
                     });
}

int timerfd_gettime(int file, ::itimerspec* setting) noexcept {
    if (with_errno(kernel(SYS_timerfd_gettime, file, address(setting))) != 0) return -1;
    const Lock lock;
    read_timer(find(Timer::Kind::file, file), setting);
    return 0;
}
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name,misc-const-correctness)
