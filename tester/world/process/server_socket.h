#pragma once

#include <sys/socket.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/server.h"
#include "tester/world/process/descriptor.h"

namespace redeliver::tester {

/// Redeliver's connection to a real server on this machine. Sending never blocks, because a server
/// may stop reading until its replies are taken.
class ServerSocket {
public:
    /// Connects only to a loopback address. Nothing if that fails, with the reason in errno.
    static std::optional<ServerSocket> to_loopback(const std::string& address, std::uint16_t port);
    static std::optional<ServerSocket> to_path(const std::string& path);

    /// Takes a socket that is connected.
    explicit ServerSocket(Descriptor socket) : socket_(std::move(socket)) {}

    void send(std::string_view bytes);
    /// Sends what it can, and returns what has arrived, up to 1 MiB.
    std::string receive();
    /// Until `receive` has something to do, or for at most this long.
    void wait(std::chrono::milliseconds timeout) const;
    /// Tells the server that the client has gone. It closes its end when its work is finished.
    void finish() const;

    /// Whether `receive` has something to return, or an end to find.
    bool has_input() const;
    bool has_ended() const { return has_ended_; }
    model::Server::Socket watched() const {
        return {has_ended_ ? -1 : socket_.get(), sent_ < output_.size()};
    }

private:
    static std::optional<ServerSocket> connect(int family, const void* address, std::size_t size);

    Descriptor socket_;
    std::string output_;
    std::size_t sent_ = 0;
    bool has_ended_ = false;
};

/// While this lives, `receive` on this thread trusts a poll that has just found nothing on these
/// sockets, and saves the system call.
class QuietSockets {
public:
    explicit QuietSockets(std::vector<int> descriptors);
    ~QuietSockets();
    QuietSockets(const QuietSockets&) = delete;
    QuietSockets& operator=(const QuietSockets&) = delete;
};

/// Listens on a free loopback port, and says which. Throws NotTestable.
Descriptor listen_on_loopback(std::uint16_t& port);
/// Listens on a new Unix socket that any user may connect to. Throws NotTestable.
Descriptor listen_on_path(const std::string& path);
/// Calls bind or connect with the path of a Unix socket.
bool at_path(decltype(::connect)* call, const Descriptor& socket, const std::string& path);
/// The socket refuses connections, and keeps its port for `listen_again`. Both throw NotTestable.
void stop_listening(const Descriptor& socket, std::uint16_t port);
void listen_again(const Descriptor& socket);
/// The peer will get a reset in place of an orderly end.
void reset_on_close(const Descriptor& socket);

}  // namespace redeliver::tester
