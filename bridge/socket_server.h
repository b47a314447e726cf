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

/// Thrown if the server cannot listen on the requested address. The message is one line.
class CannotListen : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Classifies a text as no IP address, a loopback address, or any other IP address. Host names are
/// not resolved.
enum class Reach : std::uint8_t { no_address, this_machine, network };
Reach reach_of(const std::string& address);

struct SocketAddress {
    std::string host = "127.0.0.1";
    std::uint16_t port = 0;

    /// Formats the address, as in `127.0.0.1:6379` or `[::1]:6379`.
    std::string text() const;
};

/// The clients' sockets, as a broker uses them. Calls about a closed connection do nothing.
class Sockets {
public:
    enum class Closing : std::uint8_t {
        at_once,
        /// The client has two seconds to read what it was sent.
        after_output,
        /// Like `after_output`, but the socket stays open until the client closes it or the two
        /// seconds end, and its input is discarded. Closing earlier could send a TCP reset, which
        /// could make the client lose the last reply.
        lingering
    };

    virtual ~Sockets() = default;

    /// Buffers bytes for the client. They are sent by `flush`, or after the broker's `serve`
    /// returns.
    virtual void queue(ConnectionId client, std::string_view bytes) = 0;
    /// Writes as much buffered output as the socket accepts. If some is left, the broker's `serve`
    /// is called again when the socket becomes writable.
    virtual void flush(ConnectionId client) = 0;
    virtual std::size_t unsent(ConnectionId client) const = 0;
    /// Closes the connection. The broker gets no further calls about this client.
    virtual void close(ConnectionId client, Closing how) = 0;
    /// Closes all connections after their output, and ends the server.
    virtual void shut_down() = 0;
};

/// A broker model that runs on the real clock. It works on bytes, and SocketServer does the I/O.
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
    /// Does the broker's pending work. Called after a client has connected, sent data or
    /// disconnected. Returns the longest time to wait before the next call, or nothing if there is
    /// no deadline.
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
    /// Makes SIGINT and SIGTERM stop the server, as `stop` does.
    void stop_on_signals();
    /// Serves until it is stopped, or until the broker shuts it down.
    void run();
    /// Makes the server shut down, so that `run` returns. May be called from another thread.
    void stop();

private:
    class State;
    std::unique_ptr<State> state_;
};

}  // namespace redeliver::bridge
