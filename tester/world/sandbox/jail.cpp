#include "tester/world/sandbox/jail.h"

#include <fcntl.h>
#include <linux/close_range.h>
#include <linux/keyctl.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include <fmt/format.h>

#include "tester/world/process/namespace_advice.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/private_folder.h"
#include "tester/world/sandbox/view_plan.h"

namespace redeliver::tester {
namespace {

/// The user and the group `nobody`.
constexpr unsigned jail_user = 65'534;
constexpr std::string_view jail_proc_step = "mount /proc";
constexpr std::string_view jail_start_step = "start the program";

/// A socket pair. Unlike a pipe, a socket cannot be opened again through /proc.
struct JailChannel {
    Descriptor outside;
    Descriptor inside;
    std::string received = {};

    JailChannel() {
        std::array<int, 2> ends{};
        if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
            throw NotTestable("cannot create a sandbox: " + system_error_text());
        outside = Descriptor(ends[0]);
        inside = Descriptor(ends[1]);
    }

    /// Closes `outside` at the end of the data.
    void receive() {
        std::array<char, 65'536> block{};
        const ::ssize_t size = ::recv(outside.get(), block.data(), block.size(), MSG_DONTWAIT);
        if (size > 0)
            received.append(block.data(), static_cast<std::size_t>(size));
        else if (size == 0 || (errno != EAGAIN && errno != EINTR))
            outside = Descriptor();
    }
};

/// Runs in the jail's first process. If a step fails, it sends errno and the step on `control`.
/// A relative path is in the new root folder, and an absolute one is the machine's.
class JailBuilder {
public:
    JailBuilder(const Jail& jail, int control) : jail_(jail), control_(control) {}

    [[noreturn]] void start(const std::string& root, int output, int errors) const try {
        ::setsid();
        ::umask(S_IWGRP | S_IWOTH);
        // redeliver sends a byte when it has mapped the user and the group.
        if (char byte = 0; ::recv(control_, &byte, 1, 0) != 1) ::_exit(1);
        require(::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                    ::mount("tmpfs", root.c_str(), "tmpfs", MS_NOSUID, "mode=755,size=256m") == 0 &&
                    ::chdir(root.c_str()) == 0,
                "mount a file system");
        add_own_files();
        add_machine_files();
        require(::syscall(SYS_pivot_root, ".", ".") == 0 && ::umount2(".", MNT_DETACH) == 0 &&
                    ::chdir(jail_.folder.c_str()) == 0,
                "change the root folder");
        start_loopback();
        drop_privileges();
        ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);
        ::dup2(output, STDOUT_FILENO);
        ::dup2(errors, STDERR_FILENO);
        require(::syscall(SYS_close_range, STDERR_FILENO + 1, INT_MAX, CLOSE_RANGE_CLOEXEC) == 0,
                "close its files");
        execute();
    } catch (...) {
        // This process must never return to the code of its parent.
        ::_exit(1);
    }

private:
    [[noreturn]] void fail(std::string_view step) const {
        const int reason = errno;
        const std::string report = fmt::format("{} {}", reason, step);
        ::send(control_, report.data(), report.size(), MSG_NOSIGNAL);
        ::_exit(1);
    }

    void require(bool has_worked, std::string_view step) const {
        if (!has_worked) fail(step);
    }

    static void make_folder(const std::string& path) {
        std::error_code ignored;
        std::filesystem::create_directories("." + path, ignored);
    }

    void write(const std::string& path, const std::string& text) const {
        make_folder(parent_of(path));
        require(!(std::ofstream("." + path) << text << std::flush).fail(), "write " + path);
    }

    void add_own_files() const {
        for (const char* const path : {"/proc", "/tmp", "/dev/shm", "/dev/pts"}) make_folder(path);
        for (const char* const path : {"tmp", "dev/shm"}) ::chmod(path, S_ISVTX | ACCESSPERMS);
        make_folder(jail_.folder);
        require(::chown(("." + jail_.folder).c_str(), jail_user, jail_user) == 0,
                "set up a user namespace");
        for (const auto& [name, text] : jail_.files) write(jail_.folder + "/" + name, text);
        write("/etc/passwd",
              fmt::format("nobody:x:{0}:{0}::{1}:/bin/sh\n", jail_user, jail_.folder));
        write("/etc/hosts", "127.0.0.1 localhost\n::1 localhost\n");
    }

    void add_machine_files() const {
        // With this option, a process sees only the processes that it may debug.
        require(::mount("proc", "proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC,
                        "hidepid=ptraceable") == 0,
                jail_proc_step);
        for (const char* const name : {"null", "zero", "full", "random", "urandom"})
            show(fmt::format("/dev/{}", name), fmt::format("/dev/{}", name));
        for (const auto& [path, source] : jail_.shown) {
            const auto covers = [&path = path](const auto& other) {
                return other.first != path && is_within(path, other.first);
            };
            if (std::ranges::none_of(jail_.shown, covers)) show(path, source);
        }
    }

    void show(const std::string& path, const std::string& source) const {
        const std::string target = "." + path;
        std::error_code ignored;
        if (std::filesystem::is_directory(source, ignored))
            make_folder(path);
        else
            write(path, "");
        // This is `mount_attr` with MOUNT_ATTR_RDONLY, which older C libraries lack.
        const std::array<std::uint64_t, 4> read_only = {1};
        require(::mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0 &&
                    ::syscall(SYS_mount_setattr, AT_FDCWD, target.c_str(), AT_RECURSIVE, &read_only,
                              sizeof read_only) == 0,
                "mount " + source);
    }

    void start_loopback() const {
        ::ifreq loopback{};
        std::memcpy(loopback.ifr_name, "lo", sizeof "lo");
        loopback.ifr_flags = IFF_UP;
        const Descriptor socket(::socket(AF_INET, SOCK_DGRAM, 0));
        require(::ioctl(socket.get(), SIOCSIFFLAGS, &loopback) == 0, "set up a network");
    }

    /// The capabilities go when the program starts. The C library's functions for changing the user
    /// would signal threads that this process does not have.
    void drop_privileges() const {
        // Only root may leave its groups.
        ::syscall(SYS_setgroups, 0, nullptr);
        require(::syscall(SYS_setresgid, jail_user, jail_user, jail_user) == 0 &&
                    ::syscall(SYS_setresuid, jail_user, jail_user, jail_user) == 0 &&
                    ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0,
                "give up its privileges");
        // The session's keyring may hold the user's Kerberos tickets.
        ::syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, nullptr);
        // A change of the user resets this signal, and redeliver may have ended before it is set.
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (::pollfd event = {control_, POLLIN, 0}; ::poll(&event, 1, 0) > 0) ::_exit(1);
    }

    [[noreturn]] void execute() const {
        std::vector<std::string> words = jail_.words;
        std::vector<std::string> variables;
        variables.reserve(jail_.environment.size());
        for (const auto& [name, value] : jail_.environment)
            variables.push_back(fmt::format("{}={}", name, value));
        const auto list_of = [](std::vector<std::string>& texts) {
            std::vector<char*> list(texts.size() + 1);
            std::ranges::transform(texts, list.begin(),
                                   [](std::string& text) { return text.data(); });
            return list;
        };
        ::execve(words.front().c_str(), list_of(words).data(), list_of(variables).data());
        fail(jail_start_step);
    }

    const Jail& jail_;
    int control_;
};

/// Root keeps all ids, so that it can mount any user's files before it becomes `nobody`. Any other
/// user has only one id, which is called `nobody` inside.
bool map_jail_ids(pid_t process) {
    const auto write = [&](std::string_view name, const std::string& text) {
        const Descriptor file(
            ::open(fmt::format("/proc/{}/{}", process, name).c_str(), O_WRONLY | O_CLOEXEC));
        return file.is_open() && ::write(file.get(), text.data(), text.size()) >= 0;
    };
    const auto map = [&](std::string_view name, unsigned own) {
        std::ifstream ranges(fmt::format("/proc/self/{}", name));
        std::string all;
        bool has_nobody = false;
        for (std::uint64_t first = 0, outside = 0, count = 0;
             ranges >> first >> outside >> count;) {
            all += fmt::format("{0} {0} {1}\n", first, count);
            has_nobody |= first <= jail_user && jail_user < first + count;
        }
        if (::geteuid() == 0 && has_nobody) return write(name, all);
        return write("setgroups", "deny") && write(name, fmt::format("{} {} 1", jail_user, own));
    };
    return map("uid_map", ::geteuid()) && map("gid_map", ::getegid());
}

[[noreturn]] void refuse_jail(std::string_view step, int reason) {
    std::string fix;
    if (step == jail_start_step)
        fix = "let all users read and run it";
    else if (step == jail_proc_step && reason == EPERM)
        fix = "start the container with '--security-opt systempaths=unconfined'";
    else if (reason == EPERM || reason == EACCES || reason == ENOSPC)
        fix = namespace_advice();
    else
        fix = "it needs Linux 5.12 or later with user namespaces";
    throw NotTestable(fmt::format("the sandbox cannot {} ({}): {}", step,
                                  std::generic_category().message(reason), fix));
}

/// When the first process of a PID namespace ends, the kernel kills all others.
class FirstProcess {
public:
    explicit FirstProcess(pid_t id) : id_(id) {}
    ~FirstProcess() {
        if (id_ <= 0) return;
        ::kill(id_, SIGKILL);
        wait();
    }
    FirstProcess(const FirstProcess&) = delete;
    FirstProcess& operator=(const FirstProcess&) = delete;

    /// Returns the exit code, as a shell shows it.
    int wait() {
        int status = 0;
        while (::waitpid(id_, &status, 0) < 0 && errno == EINTR) {}
        id_ = 0;
        return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    }

private:
    pid_t id_;
};

}  // namespace

Printed run_in_jail(const Jail& jail, const std::function<void()>& attend) {
    const PrivateFolder root;
    std::array<JailChannel, 3> channels;
    auto& [control, output, errors] = channels;
    constexpr long flags =
        CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWIPC | SIGCHLD;
    const auto id =
        static_cast<pid_t>(::syscall(SYS_clone, flags, nullptr, nullptr, nullptr, nullptr));
    if (id < 0) refuse_jail("create its namespaces", errno);
    if (id == 0) {
        control.outside = Descriptor();
        JailBuilder(jail, control.inside.get())
            .start(root.path(), output.inside.get(), errors.inside.get());
    }
    FirstProcess program(id);
    for (JailChannel& channel : channels) channel.inside = Descriptor();
    if (!map_jail_ids(id)) refuse_jail("set up a user namespace", errno);
    ::send(control.outside.get(), "", 1, MSG_NOSIGNAL);

    while (std::ranges::any_of(channels, &Descriptor::is_open, &JailChannel::outside)) {
        attend();
        std::array<::pollfd, 3> events{};
        std::ranges::transform(channels, events.begin(), [](const JailChannel& channel) {
            return ::pollfd{channel.outside.get(), POLLIN, 0};
        });
        constexpr int slice_ms = 10;
        ::poll(events.data(), events.size(), slice_ms);
        for (std::size_t i = 0; i < channels.size(); ++i)
            if (events[i].revents != 0) channels[i].receive();
    }
    if (const std::string& report = control.received; !report.empty())
        refuse_jail(report.substr(report.find(' ') + 1), std::stoi(report));
    return {std::move(output.received), std::move(errors.received), program.wait()};
}

}  // namespace redeliver::tester
