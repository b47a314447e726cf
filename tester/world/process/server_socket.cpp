#include "tester/world/process/server_socket.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

thread_local std::vector<int> quiet_sockets;

}  // namespace

QuietSockets::QuietSockets(std::vector<int> descriptors) { quiet_sockets = std::move(descriptors); }

QuietSockets::~QuietSockets() { quiet_sockets.clear(); }

std::optional<ServerSocket> ServerSocket::connect(int family, const void* address,
                                                  std::size_t size) {
    Descriptor socket(::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (!socket.is_open()) return {};
    const ::timeval timeout = {.tv_sec = 3, .tv_usec = 0};
    ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    if (::connect(socket.get(), static_cast<const ::sockaddr*>(address),
                  static_cast<::socklen_t>(size)) != 0)
        return {};
    const int on = 1;
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return ServerSocket(std::move(socket));
}

std::optional<ServerSocket> ServerSocket::to_loopback(const std::string& address,
                                                      std::uint16_t port) {
    ::sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(port);
    if (::inet_pton(AF_INET, address.c_str(), &v4.sin_addr) == 1 &&
        ntohl(v4.sin_addr.s_addr) >> 24U == IN_LOOPBACKNET)
        return connect(AF_INET, &v4, sizeof v4);
    ::sockaddr_in6 v6{};
    v6.sin6_family = AF_INET6;
    v6.sin6_port = htons(port);
    if (::inet_pton(AF_INET6, address.c_str(), &v6.sin6_addr) == 1 &&
        IN6_IS_ADDR_LOOPBACK(&v6.sin6_addr))
        return connect(AF_INET6, &v6, sizeof v6);
    errno = EADDRNOTAVAIL;
    return {};
}

std::optional<ServerSocket> ServerSocket::to_path(const std::string& path) {
    ::sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return {};
    }
    std::memcpy(address.sun_path, path.c_str(), path.size() + 1);
    return connect(AF_UNIX, &address, sizeof address);
}

void ServerSocket::send(std::string_view bytes) {
    output_ += bytes;
    while (sent_ < output_.size()) {
        const ::ssize_t size = ::send(socket_.get(), output_.data() + sent_, output_.size() - sent_,
                                      MSG_NOSIGNAL | MSG_DONTWAIT);
        if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
        // The end of the connection shows when the server's last bytes have been read.
        if (size < 0) break;
        sent_ += static_cast<std::size_t>(size);
    }
    output_.clear();
    sent_ = 0;
}

std::string ServerSocket::receive() {
    send({});
    // A caller that asks again is waiting for something.
    if (std::erase(quiet_sockets, socket_.get()) > 0) return {};
    std::string bytes;
    std::array<char, 65'536> block;
    while (!has_ended_ && bytes.size() < 16 * block.size()) {
        const ::ssize_t size = ::recv(socket_.get(), block.data(), block.size(), MSG_DONTWAIT);
        if (size < 0 && (errno == EAGAIN || errno == EINTR)) break;
        has_ended_ = size <= 0;
        if (size > 0) bytes.append(block.data(), static_cast<std::size_t>(size));
    }
    return bytes;
}

void ServerSocket::wait(std::chrono::milliseconds timeout) const {
    ::pollfd event = {socket_.get(), static_cast<short>(POLLIN | (output_.empty() ? 0 : POLLOUT)),
                      0};
    ::poll(&event, 1, static_cast<int>(timeout.count()));
}

bool ServerSocket::has_input() const {
    ::pollfd event = {socket_.get(), POLLIN, 0};
    return !has_ended_ && ::poll(&event, 1, 0) > 0;
}

void ServerSocket::finish() const { ::shutdown(socket_.get(), SHUT_WR); }

void stop_listening(const Descriptor& socket, std::uint16_t port) {
    ::shutdown(socket.get(), SHUT_RDWR);
    // A port that the kernel chose is free again now, and somebody else could take it.
    ::sockaddr_in place{};
    place.sin_family = AF_INET;
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    place.sin_port = htons(port);
    const bool is_bound =
        ::bind(socket.get(), reinterpret_cast<::sockaddr*>(&place), sizeof place) == 0;
    if (!is_bound && errno != EINVAL)
        throw NotTestable("cannot keep a port during an outage: " + system_error_text());
}

void listen_again(const Descriptor& socket) {
    if (::listen(socket.get(), SOMAXCONN) != 0)
        throw NotTestable("cannot listen on 127.0.0.1 again: " + system_error_text());
}

void reset_on_close(const Descriptor& socket) {
    const ::linger reset = {.l_onoff = 1, .l_linger = 0};
    ::setsockopt(socket.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
}

bool at_path(decltype(::connect)* call, const Descriptor& socket, const std::string& path) {
    ::sockaddr_un address{};
    address.sun_family = AF_UNIX;
    errno = ENAMETOOLONG;
    return path.copy(address.sun_path, sizeof address.sun_path - 1) == path.size() &&
           call(socket.get(), reinterpret_cast<::sockaddr*>(&address), sizeof address) == 0;
}

Descriptor listen_on_path(const std::string& path) {
    Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!at_path(::bind, socket, path) || ::chmod(path.c_str(), ACCESSPERMS) != 0 ||
        ::listen(socket.get(), SOMAXCONN) != 0)
        throw NotTestable("cannot listen on " + path + ": " + system_error_text());
    return socket;
}

Descriptor listen_on_loopback(std::uint16_t& port) {
    Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    // Connections that linger after an outage must not block the port.
    const int on = 1;
    ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    ::sockaddr_in place{};
    place.sin_family = AF_INET;
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ::socklen_t size = sizeof place;
    auto* const address = reinterpret_cast<::sockaddr*>(&place);
    if (!socket.is_open() || ::bind(socket.get(), address, size) != 0 ||
        ::listen(socket.get(), SOMAXCONN) != 0 || ::getsockname(socket.get(), address, &size) != 0)
        throw NotTestable("cannot listen on 127.0.0.1: " + system_error_text());
    port = ntohs(place.sin_port);
    return socket;
}

}  // namespace redeliver::tester
