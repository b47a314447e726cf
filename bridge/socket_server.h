#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "model/protocol.h"
#include "sim/time.h"

namespace redeliver::bridge {

using model::ConnectionId;

/// Why a server cannot listen where it was asked to, in one line.
class CannotListen : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Whether the text is an IP address, and whether only this machine can reach it. Names are not
/// looked up.
enum class Reach : std::uint8_t { no_address, this_machine, network };
Reach reach_of(const std::string& address);

struct SocketAddress {
    std::string host = "127.0.0.1";
    std::uint16_t port = 0;

    /// `127.0.0.1:6379`, `[::1]:6379`
    std::string text() const;
};

/// The clients' sockets, as a broker uses them. Calls about a closed connection do nothing.
class Sockets {
public:
    enum class Closing : std::uint8_t {
        at_once,
        /// The client has two seconds to read what it was sent.
        after_output,
        /// The socket also stays open until the client closes it, and input is thrown away. A reset
        /// could make the client lose the last reply.
        lingering
    };

    virtual ~Sockets() = default;

    /// The bytes leave at `flush`, or when the broker's `serve` has returned.
    virtual void queue(ConnectionId client, std::string_view bytes) = 0;
    /// Hands the kernel as much as it takes. `serve` is called again when it takes more.
    virtual void flush(ConnectionId client) = 0;
    virtual std::size_t unsent(ConnectionId client) const = 0;
    /// The broker hears nothing more of this client.
    virtual void close(ConnectionId client, Closing how) = 0;
    /// Closes all connections after their output, and ends the server.
    virtual void shut_down() = 0;
};

/// A broker's model on the real clock. It knows bytes and no sockets.
class ServedBroker {
public:
    virtual ~ServedBroker() = default;

    /// Called once, before any other member. `sockets` outlives all later calls.
    virtual void start(Sockets& sockets, std::uint16_t port) = 0;
    virtual void open(ConnectionId client, const SocketAddress& local,
                      const SocketAddress& remote) = 0;
    virtual void receive(ConnectionId client, std::string_view bytes) = 0;
    /// The client has closed its side, or the connection is broken. The broker must close it.
    virtual void end_input(ConnectionId client) = 0;
    /// While this is false, the client is not read, so TCP slows it down.
    virtual bool wants_input(ConnectionId /*client*/) const { return true; }
    /// Called after anything has happened. Returns when to call it again at the latest.
    virtual std::optional<sim::Duration> serve() = 0;
};

/// A broker behind a TCP socket. It uses only the thread that calls `run`, and writes nothing to
/// disk.
class SocketServer {
public:
    /// Listens at once. The port 0 lets the system pick a free one. Throws CannotListen.
    SocketServer(std::unique_ptr<ServedBroker> broker, const SocketAddress& address);
    ~SocketServer();
    SocketServer(const SocketServer&) = delete;
    SocketServer& operator=(const SocketServer&) = delete;

    std::uint16_t port() const;
    /// From now on, SIGINT and SIGTERM do what `stop` does.
    void stop_on_signals();
    /// Serves until it is stopped, or until the broker shuts it down.
    void run();
    /// May be called from another thread.
    void stop();

private:
    class State;
    std::unique_ptr<State> state_;
};

}  // namespace redeliver::bridge
