#include "tester/world/process/access_watch.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cstddef>

#include <fmt/format.h>

#include "tester/world/process/descriptor.h"

namespace redeliver::tester {
namespace {

#ifdef __x86_64__
constexpr std::uint32_t architecture = AUDIT_ARCH_X86_64;
constexpr int plain_open = SYS_open;
constexpr int plain_creat = SYS_creat;
constexpr int plain_mkdir = SYS_mkdir;
#else
constexpr std::uint32_t architecture = AUDIT_ARCH_AARCH64;
// No call has these numbers.
constexpr int plain_open = 0xFFFF;
constexpr int plain_creat = 0xFFFF;
constexpr int plain_mkdir = 0xFFFF;
#endif

/// Returns false if the call is of no interest, or its arguments cannot be read.
bool describe_call(const ::seccomp_notif& call, Access& access) {
    const auto& arguments = call.data.args;
    const auto thread = static_cast<pid_t>(call.pid);
    const auto read = [&](std::uint64_t from, void* to, std::size_t size) {
        const ::iovec ours = {to, size};
        const ::iovec theirs = {std::bit_cast<void*>(from), size};
        return ::process_vm_readv(thread, &ours, 1, &theirs, 1, 0) > 0;
    };
    const auto link_to = [&](int file) {
        std::array<char, 48> link{};
        if (file == AT_FDCWD)
            fmt::format_to(link.data(), "/proc/{}/cwd", thread);
        else
            fmt::format_to(link.data(), "/proc/{}/fd/{}", thread, file);
        return link;
    };
    const int number = call.data.nr;
    const int first = static_cast<int>(arguments[0]);
    const bool has_folder = number == SYS_openat || number == SYS_mkdirat;
    if (::readlink(link_to(has_folder ? first : AT_FDCWD).data(), access.folder.data(),
                   access.folder.size() - 1) < 0)
        return false;
    if (number != SYS_connect) {
        access.kind = number == SYS_mkdirat || number == plain_mkdir ? Access::Kind::make_folder
                                                                     : Access::Kind::write;
        return read(arguments[has_folder ? 1 : 0], access.path.data(), access.path.size() - 1);
    }
    // Programs connect a UDP socket just to learn their own address.
    std::array<char, 32> protocol{};
    ::getxattr(link_to(first).data(), "system.sockprotoname", protocol.data(), protocol.size() - 1);
    return !std::string_view(protocol.data()).starts_with("UDP") &&
           read(arguments[1], &access.address,
                std::min<std::size_t>(arguments[2], sizeof access.address));
}

}  // namespace

int watch_accesses() {
    constexpr std::uint16_t load = BPF_LD | BPF_W | BPF_ABS;
    constexpr std::uint16_t if_equal = BPF_JMP | BPF_JEQ | BPF_K;
    constexpr std::uint32_t arguments = offsetof(::seccomp_data, args);
    // The two numbers in the middle say how many lines to skip if the test is true, and if not.
    auto steps = std::to_array<::sock_filter>({
        {load, 0, 0, offsetof(::seccomp_data, arch)},
        {if_equal, 0, 12, architecture},
        {load, 0, 0, offsetof(::seccomp_data, nr)},
        {if_equal, 9, 0, SYS_connect},
        {if_equal, 8, 0, SYS_mkdirat},
        {if_equal, 7, 0, plain_mkdir},
        {if_equal, 6, 0, plain_creat},
        {if_equal, 0, 2, plain_open},
        {load, 0, 0, arguments + sizeof(std::uint64_t)},
        {BPF_JMP | BPF_JA, 0, 0, 2},
        {if_equal, 0, 3, SYS_openat},
        {load, 0, 0, arguments + 2 * sizeof(std::uint64_t)},
        {BPF_JMP | BPF_JSET | BPF_K, 0, 1, O_WRONLY | O_RDWR},
        {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_USER_NOTIF},
        {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW},
    });
    const ::sock_fprog program = {steps.size(), steps.data()};
    const auto install = [&](unsigned long flags) {
        flags |= SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
        return static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program));
    };
    // A signal interrupts a call that waits for the keeper. Two newer flags make that rare: with
    // the first only until the keeper has the call, and with the second the keeper runs next.
    constexpr unsigned long wait_killable = 1U << 5U;
    constexpr unsigned long sync_wake_up = 1;
    int watch = install(wait_killable);
    if (watch < 0) watch = install(0);
    ::ioctl(watch, SECCOMP_IOW(4, std::uint64_t), sync_wake_up);
    return watch;
}

void report_access(int watch, int pipe, std::string_view program) {
    ::seccomp_notif call{};
    if (::ioctl(watch, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) return;
    Access access = {.keeper = ::getpid()};
    program.copy(access.program.data(), access.program.size() - 1);
    if (describe_call(call, access)) {
        [[maybe_unused]] const ::ssize_t written = ::write(pipe, &access, sizeof access);
    }
    ::seccomp_notif_resp answer{};
    answer.id = call.id;
    answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    ::ioctl(watch, SECCOMP_IOCTL_NOTIF_SEND, &answer);
}

void confine_signals() {
    // This is `landlock_ruleset_attr` with LANDLOCK_SCOPE_SIGNAL, which older headers lack.
    const std::array<std::uint64_t, 3> only_signals = {0, 0, 2};
    const Descriptor rules(static_cast<int>(
        ::syscall(SYS_landlock_create_ruleset, &only_signals, sizeof only_signals, 0)));
    if (rules.is_open()) ::syscall(SYS_landlock_restrict_self, rules.get(), 0);
}

}  // namespace redeliver::tester
