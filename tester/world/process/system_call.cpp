#include "tester/world/process/system_call.h"

#include <linux/futex.h>
#include <sys/syscall.h>

#include <charconv>

namespace redeliver::tester {

SystemCall::SystemCall(std::string_view line) : is_running(line.starts_with("running")) {
    // The kernel's own threads in a process, such as io_uring's, have no stack and no instruction.
    if (line.ends_with('\n')) line.remove_suffix(1);
    if (line.ends_with(" 0x0 0x0")) return;
    const auto take = [&](auto& value, int base) {
        const char* const end = line.data() + line.size();
        const auto [next, error] = std::from_chars(line.data(), end, value, base);
        line = {next, end};
        if (line.starts_with(" 0x")) line.remove_prefix(3);
    };
    take(number, 10);
    for (std::uint64_t& argument : arguments) take(argument, 16);
}

bool SystemCall::may_time_out() const {
    switch (number) {
#ifdef SYS_poll
    case SYS_poll: return static_cast<int>(arguments[2]) > 0;
    case SYS_select: return arguments[4] != 0;
    case SYS_epoll_wait: return static_cast<int>(arguments[3]) > 0;
    case SYS_open:
    case SYS_pause:
    case SYS_vfork:
#endif
    case SYS_accept:
    case SYS_accept4:
    case SYS_clone:
    case SYS_clone3:
    case SYS_connect:
    case SYS_exit:
    case SYS_exit_group:
    case SYS_fcntl:
    case SYS_flock:
    case SYS_msgrcv:
    case SYS_msgsnd:
    case SYS_openat:
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_rt_sigsuspend:
    case SYS_semop:
    case SYS_sendfile:
    case SYS_sendmsg:
    case SYS_sendto:
    case SYS_splice:
    case SYS_wait4:
    case SYS_waitid:
    case SYS_write:
    case SYS_writev: return false;
    case SYS_ppoll:
    case SYS_rt_sigtimedwait: return arguments[2] != 0;
    case SYS_epoll_pwait: return static_cast<int>(arguments[3]) > 0;
    case SYS_epoll_pwait2:
    case SYS_semtimedop: return arguments[3] != 0;
    case SYS_io_getevents:
    case SYS_mq_timedreceive:
    case SYS_pselect6:
    case SYS_recvmmsg: return arguments[4] != 0;
    case SYS_futex:
        return (static_cast<int>(arguments[1]) & FUTEX_CMD_MASK) != FUTEX_WAKE && arguments[3] != 0;
    default: return number >= 0;
    }
}

bool SystemCall::is_timer_of_runtime() const {
    switch (number) {
#ifdef SYS_poll
    case SYS_epoll_wait:
#endif
    case SYS_clock_nanosleep:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
    case SYS_futex:
    case SYS_nanosleep:
    case SYS_ppoll:
    case SYS_pselect6: return may_time_out();
    default: return false;
    }
}

bool SystemCall::waits_for_family() const {
    return number == SYS_wait4 || number == SYS_waitid ||
           (number == SYS_futex && (arguments[1] & FUTEX_PRIVATE_FLAG) != 0 && !may_time_out());
}

std::string SystemCall::name() const {
    switch (number) {
#ifdef SYS_poll
    case SYS_epoll_wait: return "epoll_wait";
    case SYS_poll: return "poll";
    case SYS_select: return "select";
#endif
    case SYS_clock_nanosleep: return "clock_nanosleep";
    case SYS_epoll_pwait: return "epoll_pwait";
    case SYS_epoll_pwait2: return "epoll_pwait2";
    case SYS_futex: return "futex";
    case SYS_io_getevents: return "io_getevents";
    case SYS_io_uring_enter: return "io_uring_enter";
    case SYS_mq_timedreceive: return "mq_timedreceive";
    case SYS_nanosleep: return "nanosleep";
    case SYS_ppoll: return "ppoll";
    case SYS_pselect6: return "pselect6";
    case SYS_recvmmsg: return "recvmmsg";
    case SYS_rt_sigtimedwait: return "sigtimedwait";
    case SYS_semtimedop: return "semtimedop";
    default: return "system call " + std::to_string(number);
    }
}

}  // namespace redeliver::tester
