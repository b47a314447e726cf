// This code runs between fork and exec, so it may use only async-signal-safe calls.

#include "tester/world/process/keeper.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <string_view>

#include "tester/world/process/access_watch.h"
#include "tester/world/process/memory_file.h"
#include "tester/world/process/network_fence.h"

namespace redeliver::tester {
namespace {

constexpr int control_socket = 3;

void close_between(int first, int last) {
    if (first > last || ::syscall(SYS_close_range, first, last, 0) == 0) return;
    constexpr int highest_in_use = 65'536;
    for (int number = first; number <= std::min(last, highest_in_use); ++number) ::close(number);
}

/// The clock's library and its page, and the stack hook and its log, or 0.
using LentFiles = std::array<int, 4>;

/// Sockets of other workers must close when redeliver closes them.
void close_others(std::array<int, 6> kept) {
    std::ranges::sort(kept);
    int first = control_socket + 1;
    for (const int file : kept) {
        close_between(first, file - 1);
        first = std::max(first, file + 1);
    }
    close_between(first, INT_MAX);
}

::ino_t user_namespace() {
    struct ::stat status {};
    ::stat("/proc/self/ns/user", &status);
    return status.st_ino;
}

/// A program in a sandbox or another user namespace may not open redeliver's memory files. It may
/// open the keeper's copies, if the keeper has no more capabilities than the program.
LentFiles lend_memory_files(char* const* variables) {
    const auto theirs = descriptor_folder(::getppid());
    const auto ours = descriptor_folder(::getpid());
    LentFiles lent{};
    for (std::size_t count = 0; *variables != nullptr; ++variables)
        while (count < lent.size()) {
            const std::size_t at =
                std::string_view(*variables).find({theirs.data(), theirs.size()});
            if (at == std::string_view::npos) break;
            const char* const number = std::ranges::copy(ours, *variables + at).out;
            lent[count++] = static_cast<int>(std::strtol(number, nullptr, 10));
        }
    ::__user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    std::array<::__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> none{};
    // Root gets them all back when it starts a program.
    if (::geteuid() != 0) ::syscall(SYS_capset, &header, none.data());
    return lent;
}

bool enter_namespaces(const Child::Command& command) {
    const Confinement* const sandbox = command.confinement;
    if (sandbox && sandbox->user_namespace >= 0 &&
        ::setns(sandbox->user_namespace, CLONE_NEWUSER) != 0)
        return false;
    if (command.fence && !command.fence->enter()) return false;
    if (!sandbox && command.mounts.empty()) return true;
    std::array<char, PATH_MAX> folder{};
    if (::syscall(SYS_getcwd, folder.data(), folder.size()) < 0) return false;
    if (sandbox &&
        (::setns(sandbox->ipc_namespace, CLONE_NEWIPC) != 0 ||
         ::setns(sandbox->mount_namespace, CLONE_NEWNS) != 0 || ::chdir(folder.data()) != 0))
        return false;
    if (command.mounts.empty()) return true;
    if (::unshare(CLONE_NEWNS) != 0 ||
        ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
        return false;
    for (const auto& [source, target, is_socket] : command.mounts) {
        if (sandbox && is_socket) ::mknod(target.c_str(), S_IFSOCK | S_IRWXU, 0);
        // A file may have been removed since it was listed, and a socket's folder may be closed.
        if (::mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0 &&
            errno != ENOENT && !is_socket)
            return false;
    }
    // The working folder may be one that is now covered.
    return ::chdir(folder.data()) == 0;
}

/// The C library's functions would signal threads that this process does not have.
bool become_user(uid_t user) {
    return ::chdir("/") == 0 && ::syscall(SYS_setgroups, 0, nullptr) == 0 &&
           ::syscall(SYS_setgid, user) == 0 && ::syscall(SYS_setuid, user) == 0;
}

[[noreturn]] void start_program(char* const* words, char* const* variables, int failure) {
    ::setpgid(0, 0);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    for (const int each : {SIGPIPE, SIGINT, SIGTERM, SIGHUP, SIGQUIT}) ::signal(each, SIG_DFL);
    ::sigset_t none;
    ::sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    environ = const_cast<char**>(variables);
    ::execvp(words[0], words);
    const int reason = errno;
    [[maybe_unused]] const ::ssize_t written = ::write(failure, &reason, sizeof reason);
    ::_exit(1);
}

void report(KeeperReport what) { ::send(control_socket, &what, sizeof what, MSG_NOSIGNAL); }

void kill_children() {
    const int file = ::open("/proc/thread-self/children", O_RDONLY);
    std::array<char, 4096> list{};
    const ::ssize_t size = ::read(file, list.data(), list.size());
    ::close(file);
    int pid = 0;
    for (::ssize_t i = 0; i < size; ++i) {
        const char c = list[static_cast<std::size_t>(i)];
        if (c == ' ' && pid > 0) ::kill(pid, SIGKILL);
        pid = c == ' ' ? 0 : 10 * pid + (c - '0');
    }
}

/// Returns whether any descendant is left.
bool reap(int program, bool& has_ended) {
    while (true) {
        int status = 0;
        const int pid = ::waitpid(-1, &status, WNOHANG);
        if (pid <= 0) return pid == 0;
        if (pid != program) continue;
        report({pid, status});
        has_ended = true;
    }
}

}  // namespace

void become_keeper(char* const* words, char* const* variables, int output, int errors, int control,
                   const Child::Command& command) {
    // Signals for redeliver's process group or name must not end the keeper before its work.
    ::sigset_t signals;
    ::sigfillset(&signals);
    ::sigprocmask(SIG_SETMASK, &signals, nullptr);
    ::signal(SIGCHLD, SIG_DFL);
    ::setsid();
    ::prctl(PR_SET_NAME, "worker-keeper");
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    const ::ino_t home = user_namespace();
    const bool has_entered = enter_namespaces(command);
    int watch = -1;
    int reports = -1;
    if (has_entered && command.confinement) {
        confine_signals();
        // From here on, the keeper would wait for itself if it opened a file for writing.
        watch = ::fcntl(watch_accesses(), F_DUPFD_CLOEXEC, control_socket + 1);
        reports = ::fcntl(command.confinement->reports, F_DUPFD_CLOEXEC, control_socket + 1);
    }
    if (!has_entered || (command.user && !become_user(*command.user))) {
        const KeeperReport failure = {.status = errno};
        ::send(control, &failure, sizeof failure, MSG_NOSIGNAL);
        ::_exit(1);
    }
    ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
    ::dup2(output, STDOUT_FILENO);
    ::dup2(errors, STDERR_FILENO);
    ::dup2(control, control_socket);
    ::fcntl(control_socket, F_SETFD, FD_CLOEXEC);
    const bool is_at_home = !command.confinement && user_namespace() == home;
    const LentFiles lent = is_at_home ? LentFiles() : lend_memory_files(variables);
    close_others({lent[0], lent[1], lent[2], lent[3], watch, reports});

    std::array<int, 2> failure{};
    const int program = ::pipe2(failure.data(), O_CLOEXEC) == 0 ? ::fork() : -1;
    if (program == 0) start_program(words, variables, failure[1]);
    int reason = program < 0 ? errno : 0;
    ::close(failure[1]);
    if (program > 0 && ::read(failure[0], &reason, sizeof reason) <= 0) reason = 0;
    report({program, reason});
    if (program < 0) ::_exit(1);

    ::sigemptyset(&signals);
    ::sigaddset(&signals, SIGCHLD);
    const int child_ended = ::signalfd(-1, &signals, SFD_NONBLOCK);
    std::array<::pollfd, 3> events = {
        {{child_ended, POLLIN, 0}, {control_socket, POLLIN, 0}, {watch, POLLIN, 0}}};
    ::signalfd_siginfo ignored{};
    bool has_ended = false;
    while (reap(program, has_ended) && !has_ended && events[1].revents == 0) {
        ::poll(events.data(), events.size(), -1);
        if ((events[2].revents & POLLIN) != 0) report_access(watch, reports, command.name);
        while (::read(child_ended, &ignored, sizeof ignored) > 0) {}
    }
    // Each round orphans the next generation. A process of another user cannot be killed at all.
    constexpr int rounds = 500;
    constexpr int round_ms = 10;
    for (int i = 0; i < rounds && reap(program, has_ended); ++i) {
        kill_children();
        ::poll(events.data(), 1, round_ms);
        while (::read(child_ended, &ignored, sizeof ignored) > 0) {}
    }
    ::_exit(0);
}

}  // namespace redeliver::tester
