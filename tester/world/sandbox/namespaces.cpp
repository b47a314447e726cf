#include "tester/world/sandbox/namespaces.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <climits>
#include <csignal>
#include <fstream>

#include <fmt/format.h>

#include "tester/world/process/child.h"
#include "tester/world/process/namespace_advice.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

/// What the process that builds the namespaces tells redeliver.
struct BuildReport {
    enum class Kind : std::uint8_t { unshared, region, finished, failed };

    Kind kind = Kind::failed;
    /// The kind of the region, the descriptor of the stage, or an errno.
    int number = 0;
    /// The path of the region, or the step that failed.
    std::array<char, PATH_MAX> text = {};
};

bool needs_user_namespace() {
    ::__user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    std::array<::__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> held{};
    constexpr unsigned needed = 1U << CAP_SYS_ADMIN | 1U << CAP_NET_ADMIN | 1U << CAP_SYS_CHROOT;
    return ::syscall(SYS_capget, &header, held.data()) != 0 ||
           (held[0].effective & needed) != needed;
}

[[noreturn]] void build_namespaces(int socket, const ViewPlan& plan, const std::string& folder) {
    using Kind = BuildReport::Kind;
    const auto tell = [&](Kind kind, int number, std::string_view text = "") {
        BuildReport report = {kind, number};
        text.copy(report.text.data(), report.text.size() - 1);
        ::send(socket, &report, sizeof report, MSG_NOSIGNAL);
        if (char answer = 0; kind != Kind::region && ::recv(socket, &answer, 1, 0) != 1) ::_exit(0);
    };
    ::sigset_t signals;
    ::sigfillset(&signals);
    ::sigprocmask(SIG_SETMASK, &signals, nullptr);
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    // The sockets of other jobs must close when those close them.
    ::syscall(SYS_close_range, STDERR_FILENO + 1, socket - 1, 0);
    ::syscall(SYS_close_range, socket + 1, INT_MAX, 0);
    if (::unshare(CLONE_NEWNS | CLONE_NEWIPC | (needs_user_namespace() ? CLONE_NEWUSER : 0)) != 0) {
        tell(Kind::failed, errno, "create a namespace");
        ::_exit(0);
    }
    tell(Kind::unshared, 0);
    const MountedView view = mount_view(plan, folder);
    for (const auto& [kind, path] : view.regions) tell(Kind::region, static_cast<int>(kind), path);
    if (view.failure.empty())
        tell(Kind::finished, view.stage.get());
    else
        tell(Kind::failed, view.reason, view.failure);
    ::_exit(0);
}

/// Root keeps all ids, so that PostgreSQL can run as another user. Others keep only their own.
bool map_ids(pid_t process) {
    const auto write = [&](std::string_view name, const std::string& text) {
        const Descriptor file(
            ::open(fmt::format("/proc/{}/{}", process, name).c_str(), O_WRONLY | O_CLOEXEC));
        return file.is_open() && ::write(file.get(), text.data(), text.size()) >= 0;
    };
    const auto map = [&](std::string_view name, unsigned own) {
        std::ifstream ranges(fmt::format("/proc/self/{}", name));
        std::string all;
        for (std::string first, outside, count; ranges >> first >> outside >> count;)
            all += fmt::format("{0} {0} {1}\n", first, count);
        return (::geteuid() == 0 && write(name, all)) ||
               (write("setgroups", "deny") && write(name, fmt::format("{0} {0} 1", own)));
    };
    return map("uid_map", ::geteuid()) && map("gid_map", ::getegid());
}

[[noreturn]] void refuse_sandbox(std::string_view step, int reason) {
    errno = reason;
    const std::string why = system_error_text();
    const bool is_denied = reason == EPERM || reason == EACCES || reason == ENOSPC;
    throw NotTestable(fmt::format(
        "a test needs a sandbox, but redeliver cannot {} ({}): {}", step, why,
        is_denied ? namespace_advice() : "it needs Linux 5.12 or later with overlay file systems"));
}

Namespaces await_namespaces(pid_t builder, const Descriptor& socket,
                            const std::function<void()>& attend) {
    const auto open = [&](const std::string& name, int flags) {
        const std::string path = fmt::format("/proc/{}/{}", builder, name);
        Descriptor file(::open(path.c_str(), flags | O_CLOEXEC));
        if (!file.is_open()) refuse_sandbox("open its namespaces", errno);
        return file;
    };
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes{1};
    Namespaces all;
    while (std::chrono::steady_clock::now() < deadline) {
        attend();
        constexpr int slice_ms = 50;
        if (::pollfd event = {socket.get(), POLLIN, 0}; ::poll(&event, 1, slice_ms) <= 0) continue;
        BuildReport report;
        if (::recv(socket.get(), &report, sizeof report, 0) <= 0) refuse_sandbox("build it", EPERM);
        switch (report.kind) {
        case BuildReport::Kind::failed: refuse_sandbox(report.text.data(), report.number);
        case BuildReport::Kind::unshared:
            if (needs_user_namespace()) {
                if (!map_ids(builder)) refuse_sandbox("set up a user namespace", errno);
                all.user = open("ns/user", O_RDONLY);
            }
            ::send(socket.get(), "", 1, MSG_NOSIGNAL);
            break;
        case BuildReport::Kind::region:
            all.regions.push_back({static_cast<Region::Kind>(report.number), report.text.data()});
            break;
        case BuildReport::Kind::finished:
            all.mounts = open("ns/mnt", O_RDONLY);
            all.ipc = open("ns/ipc", O_RDONLY);
            all.root = open("root", O_PATH);
            all.stage = open(fmt::format("fd/{}", report.number), O_PATH);
            return all;
        }
    }
    throw NotTestable(
        "the sandbox was not ready within a minute: check that all mounted file systems answer");
}

}  // namespace

Namespaces create_namespaces(const ViewPlan& plan, const std::string& own_folder,
                             const std::function<void()>& attend) {
    struct Builder {
        pid_t id = -1;
        ~Builder() {
            if (id <= 0) return;
            ::kill(id, SIGKILL);
            while (::waitpid(id, nullptr, 0) < 0 && errno == EINTR) {}
        }
    } builder;
    std::array<int, 2> ends = {-1, -1};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) == 0)
        builder.id = ::fork();
    if (builder.id == 0) build_namespaces(ends[1], plan, own_folder);
    const Descriptor socket(ends[0]);
    if (const Descriptor other_end(ends[1]); builder.id < 0)
        throw NotTestable("cannot create a sandbox: " + system_error_text());
    return await_namespaces(builder.id, socket, attend);
}

}  // namespace redeliver::tester
