#include "tester/world/process/network_fence.h"

#include <fcntl.h>
#include <linux/nsfs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <map>
#include <mutex>
#include <set>
#include <string>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/world/process/child.h"
#include "tester/world/process/namespace_advice.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/process/server_socket.h"

namespace redeliver::tester {
namespace {

constexpr int stream_type = SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC;

/// About as many as a worker's start needs. One fork costs more than all of them.
constexpr std::size_t sockets_at_once = 12;

/// Calls `open` up to `count` times in a forked process, because a process with threads cannot
/// change its user namespace. `open` may use only async-signal-safe calls. The result is never
/// empty. If the first call fails, it has a closed descriptor, and errno has the reason.
template <typename Open>
std::vector<Descriptor> open_in_child(std::size_t count, const Open& open) {
    std::array<int, 2> ends = {-1, -1};
    const bool has_pair = ::socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, ends.data()) == 0;
    const Descriptor reader(ends[0]);
    const Descriptor writer(ends[1]);
    int reason = EIO;
    std::array<int, sockets_at_once> numbers{};
    ::iovec data = {&reason, sizeof reason};
    alignas(::cmsghdr) std::array<char, CMSG_SPACE(sizeof numbers)> control{};
    ::msghdr message{};
    message.msg_iov = &data;
    message.msg_iovlen = 1;
    message.msg_control = control.data();
    message.msg_controllen = control.size();
    ::cmsghdr* const rights = CMSG_FIRSTHDR(&message);

    std::vector<Descriptor> opened(1);
    const pid_t child = has_pair ? ::fork() : -1;
    if (child < 0) return opened;
    if (child == 0) {
        std::size_t size = 0;
        for (; size < count; ++size) {
            numbers[size] = open(size);
            if (numbers[size] < 0) break;
        }
        reason = size == 0 ? errno : 0;
        rights->cmsg_level = SOL_SOCKET;
        rights->cmsg_type = SCM_RIGHTS;
        rights->cmsg_len = CMSG_LEN(size * sizeof(int));
        std::memcpy(CMSG_DATA(rights), numbers.data(), size * sizeof(int));
        message.msg_controllen = size == 0 ? 0 : CMSG_SPACE(size * sizeof(int));
        ::sendmsg(writer.get(), &message, 0);
        ::_exit(0);
    }
    while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {}
    if (::recvmsg(reader.get(), &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) > 0 &&
        message.msg_controllen > CMSG_LEN(0)) {
        const std::size_t size = (rights->cmsg_len - CMSG_LEN(0)) / sizeof(int);
        std::memcpy(numbers.data(), CMSG_DATA(rights), size * sizeof(int));
        opened.resize(size);
        for (std::size_t i = 0; i < size; ++i) opened[i] = Descriptor(numbers[i]);
    }
    errno = reason == 0 ? EMFILE : reason;
    return opened;
}

bool write_file(const char* path, std::string_view text) {
    const Descriptor file(::open(path, O_WRONLY | O_CLOEXEC));
    return file.is_open() && ::write(file.get(), text.data(), text.size()) >= 0;
}

Descriptor create_namespace(int user_namespace) {
    const std::string users = fmt::format("{0} {0} 1", ::geteuid());
    const std::string groups = fmt::format("{0} {0} 1", ::getegid());
    const auto create = [&](std::size_t /*index*/) {
        // EINVAL means that the process is in that namespace already.
        if (user_namespace >= 0 && ::setns(user_namespace, CLONE_NEWUSER) != 0 && errno != EINVAL)
            return -1;
        const bool is_inside =
            ::unshare(CLONE_NEWNET) == 0 ||
            (::unshare(CLONE_NEWUSER | CLONE_NEWNET) == 0 &&
             write_file("/proc/self/setgroups", "deny") &&
             write_file("/proc/self/uid_map", users) && write_file("/proc/self/gid_map", groups));
        if (!is_inside) return -1;
        // As in a container, a service may listen on port 80.
        write_file("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
        ::ifreq loopback{};
        std::memcpy(loopback.ifr_name, "lo", sizeof "lo");
        loopback.ifr_flags = IFF_UP;
        if (::ioctl(::socket(AF_INET, SOCK_DGRAM, 0), SIOCSIFFLAGS, &loopback) != 0) return -1;
        return ::open("/proc/self/ns/net", O_RDONLY);
    };
    return std::move(open_in_child(1, create).front());
}

/// Calls bind or connect with the family's loopback address, or with another one of IPv4.
bool on_loopback(decltype(::connect)* call, const Descriptor& socket, int family,
                 std::uint16_t port, std::uint32_t address = INADDR_LOOPBACK) {
    ::sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(port);
    v4.sin_addr.s_addr = htonl(address);
    ::sockaddr_in6 v6{};
    v6.sin6_family = AF_INET6;
    v6.sin6_port = htons(port);
    v6.sin6_addr = ::in6addr_loopback;
    return family == AF_INET
               ? call(socket.get(), reinterpret_cast<::sockaddr*>(&v4), sizeof v4) == 0
               : call(socket.get(), reinterpret_cast<::sockaddr*>(&v6), sizeof v6) == 0;
}

void turn_on(const Descriptor& socket, int level, int option) {
    const int on = 1;
    ::setsockopt(socket.get(), level, option, &on, sizeof on);
}

bool listen_on(const Descriptor& socket, int family, std::uint16_t port,
               std::uint32_t address = INADDR_LOOPBACK) {
    if (!socket.is_open()) return false;
    turn_on(socket, SOL_SOCKET, SO_REUSEADDR);
    return on_loopback(::bind, socket, family, port, address) &&
           ::listen(socket.get(), SOMAXCONN) == 0;
}

::ino_t inode_of(int descriptor) {
    struct ::stat status {};
    return ::fstat(descriptor, &status) == 0 ? status.st_ino : 0;
}

}  // namespace

NetworkFence::NetworkFence(const std::vector<std::uint16_t>& forwarded, int user_namespace)
    : namespace_(create_namespace(user_namespace)) {
    if (!namespace_.is_open() || !open_socket(AF_INET).is_open()) {
        const std::string why = system_error_text();
        throw NotTestable(fmt::format("this system allows no network namespace ({}): {}", why,
                                      namespace_advice()));
    }
    for (const std::uint16_t port : std::set(forwarded.begin(), forwarded.end())) forward(port);
}

void NetworkFence::forward(std::uint16_t port, const std::string& path) {
    std::vector<Descriptor> listeners;
    // Some clients resolve localhost to ::1, but not every system has IPv6.
    for (const int family : {AF_INET, AF_INET6}) {
        if (Descriptor listener = open_socket(family); listen_on(listener, family, port))
            listeners.push_back(std::move(listener));
        else if (family == AF_INET)
            throw NotTestable(fmt::format("cannot forward port {}: {}", port, system_error_text()));
    }
    forwarders_.emplace_back(std::move(listeners), [port, path] {
        Descriptor server(::socket(path.empty() ? AF_INET : AF_UNIX, stream_type, 0));
        const bool is_connected = path.empty() ? on_loopback(::connect, server, AF_INET, port)
                                               : at_path(::connect, server, path);
        return is_connected || errno == EINPROGRESS ? std::move(server) : Descriptor();
    });
}

Descriptor NetworkFence::user_namespace() const {
    return Descriptor(::ioctl(namespace_.get(), NS_GET_USERNS));
}

bool NetworkFence::enter() const {
    if (::setns(namespace_.get(), CLONE_NEWNET) == 0) return true;
    const Descriptor owner = user_namespace();
    return owner.is_open() && ::setns(owner.get(), CLONE_NEWUSER) == 0 &&
           ::setns(namespace_.get(), CLONE_NEWNET) == 0;
}

Descriptor NetworkFence::open_socket(int family, int type, int protocol) const {
    type |= SOCK_NONBLOCK | SOCK_CLOEXEC;
    // A socket stays in the namespace in which it was created. Root can visit one without a fork.
    const Descriptor home(::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC));
    if (::setns(home.get(), CLONE_NEWNET) == 0 && ::setns(namespace_.get(), CLONE_NEWNET) == 0) {
        Descriptor socket(::socket(family, type, protocol));
        sim::ensure(::setns(home.get(), CLONE_NEWNET) == 0, "a thread returns to its own network");
        return socket;
    }
    const auto open = [&](std::size_t index) {
        return index > 0 || enter() ? ::socket(family, type, protocol) : -1;
    };
    if (family != AF_INET || type != stream_type) return std::move(open_in_child(1, open).front());
    if (spare_sockets_.empty()) spare_sockets_ = open_in_child(sockets_at_once, open);
    Descriptor socket = std::move(spare_sockets_.back());
    spare_sockets_.pop_back();
    return socket;
}

Descriptor NetworkFence::listen(std::uint16_t& port) const {
    // By default the kernel chooses ports below these, so `listen_on_loopback` never gets one.
    constexpr int first_port = 61'000;
    constexpr int port_count = 65'536 - first_port;
    struct Listener {
        int descriptor = -1;
        ::ino_t inode = 0;
    };
    static std::mutex mutex;
    static std::map<std::uint16_t, Listener> listeners;
    static int next = 0;

    Descriptor socket = open_socket(AF_INET);
    const std::scoped_lock lock(mutex);
    for (int i = 0; i < port_count && socket.is_open(); ++i) {
        port = static_cast<std::uint16_t>(first_port + next);
        next = (next + 1) % port_count;
        Listener& last = listeners[port];
        const bool is_taken = last.inode != 0 && inode_of(last.descriptor) == last.inode;
        if (is_taken || !listen_on(socket, AF_INET, port)) continue;
        last = {socket.get(), inode_of(socket.get())};
        return socket;
    }
    throw NotTestable("cannot listen in the workers' network namespace: " + system_error_text());
}

Descriptor NetworkFence::listen_at(std::uint16_t port, std::uint32_t address) const {
    Descriptor socket = open_socket(AF_INET);
    return listen_on(socket, AF_INET, port, address) ? std::move(socket) : Descriptor();
}

Descriptor NetworkFence::listen_for_datagrams(std::uint16_t port) const {
    Descriptor socket = open_socket(AF_INET, SOCK_DGRAM);
    if (!on_loopback(::bind, socket, AF_INET, port))
        throw NotTestable("cannot listen in the workers' network namespace: " +
                          system_error_text());
    return socket;
}

Descriptor NetworkFence::connect(std::uint16_t port) const {
    for (const int family : {AF_INET, AF_INET6}) {
        Descriptor socket = open_socket(family);
        // On loopback, the first call has already got its answer when it returns.
        on_loopback(::connect, socket, family, port);
        ::pollfd event = {socket.get(), POLLOUT, 0};
        constexpr int longest_wait_ms = 100;
        if (::poll(&event, 1, longest_wait_ms) != 1 || event.revents != POLLOUT) continue;
        turn_on(socket, IPPROTO_TCP, TCP_NODELAY);
        return socket;
    }
    return Descriptor();
}

}  // namespace redeliver::tester
