#pragma once

#include <optional>
#include <vector>

#include "tester/trial/state/timeline.h"
#include "tester/trial/state/trial_state.h"
#include "tester/world/process/tcp_timeouts.h"

namespace redeliver::tester {

/// Connections on which a worker hears nothing any more.
///
/// On loopback, the kernel acknowledges everything, and it does not follow skipped time. So this
/// resets a connection when the worker's kernel would have given it up.
class SilentSockets {
public:
    /// Whether the other machine still acknowledges bytes and keepalive probes.
    enum class Peer : std::uint8_t { gone, alive };

    SilentSockets(TrialState& trial, Timeline& timeline) : trial_(trial), timeline_(timeline) {}

    /// Takes the connection from the gate. `has_written` if its last bytes count as lost.
    void add(ConnectionId id, Worker& worker, Peer peer, bool has_written);
    /// Drops what the workers have written, and ends the connections that have timed out.
    void attend();
    void reset_all();
    bool has_had_none() const { return has_had_none_; }

private:
    struct Socket {
        Descriptor descriptor;
        std::size_t worker = 0;
        ClientId client{};
        /// None if the peer is alive, and once the worker has written.
        std::optional<Milliseconds> write_timeout = {};
        /// On the scale of `TrialState::time`.
        std::optional<std::chrono::microseconds> deadline = {};
        /// When it went silent. Nothing if a timer of the program or a retransmission will end it.
        std::optional<std::chrono::microseconds> unwatched_since = {};
    };

    void set_deadline(Socket& socket, Milliseconds timeout);
    /// Returns whether it has ended.
    bool attend(Socket& socket);

    TrialState& trial_;
    Timeline& timeline_;
    std::vector<Socket> sockets_;
    bool has_had_none_ = true;
};

}  // namespace redeliver::tester
