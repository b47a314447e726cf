#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bridge/tls_filter.h"
#include "model/server.h"
#include "tester/evidence/worker_log.h"
#include "tester/trial/decide/worker_state.h"
#include "tester/trial/flows/flow_tap.h"
#include "tester/world/process/descriptor.h"
#include "tester/world/process/network_fence.h"
#include "tester/world/process/shared_time.h"

namespace redeliver::tester {

/// The sockets between the workers and their servers. The gate executes nothing by itself: each
/// request waits until `execute`, and each reply until `answer`.
///
/// Every client has its own loopback ports, so a connection always shows which process made it.
/// Members throw NotTestable, with the client's name, when a client violates a protocol or a limit.
/// See `tolerate_violations` for the exception.
///
/// A connection may close in any call that takes its id, even in `request`. So every such member
/// accepts a connection that has closed, and then does nothing.
class Gate {
public:
    struct Connection {
        enum class State : std::uint8_t { reading, running, answered };

        ClientId client{};
        model::Server* server = nullptr;
        State state = State::reading;
        /// When the current request arrived, and its number among all requests. 0 if there is none.
        Moment asked_at = {};
        std::uint64_t number = 0;
        /// The time that the client's clock has skipped since then.
        Moment::duration skipped{};
        /// From `execute` on.
        model::Request request = {};
        model::Response reply = {};
        /// The client has closed its end. What it sent before is still executed.
        bool has_left = false;
        std::uint16_t client_port = 0;
        std::uint16_t server_port = 0;
    };

    /// Bytes that a client has sent to a broker.
    struct Input {
        std::string server;
        ConnectionId connection{};
        std::string bytes;
    };

    explicit Gate(SharedTime& time) : time_(time) {}

    /// The log has the client's name, and is attached to errors.
    ClientId add_client(std::shared_ptr<const WorkerLog> log);
    /// Returns the port, which is inside the fence if there is one.
    std::uint16_t listen(ClientId client, model::Server& server, NetworkFence* fence = nullptr);
    /// One more way to the server, after `listen`. It does nothing if the socket is closed, or the
    /// client has no port for that server. The server is told `route` in place of the client's own
    /// port. A Unix socket has the port 0.
    void add_listener(ClientId client, model::Server& server, Descriptor socket, std::uint16_t port,
                      std::optional<std::uint16_t> route = {});
    /// `poll` calls `read` when the descriptor has input, which counts as sent by the client.
    void watch(ClientId client, int descriptor, std::function<void()> read);
    /// Call it before any client connects.
    void accept_tls(std::unique_ptr<bridge::CertificateAuthority> authority) {
        authority_ = std::move(authority);
    }
    std::uint16_t port_of(ClientId client, const model::Server& server) const;
    std::vector<std::uint16_t> ports_of(ClientId client, const model::Server& server) const;
    bool serves(ClientId client, const model::Server& server) const;
    bool has_listened_on(std::uint16_t port) const { return ports_.contains(port); }
    /// Waits for the connections of a killed process to close. False if one stays open.
    bool await_disconnect(ClientId client, std::chrono::milliseconds timeout);
    /// Resets the client's connections and closes its ports.
    void remove_client(ClientId client);
    bool has_connected(ClientId client, const model::Server& server) const;
    /// As `ApplicationResult::http_status`.
    std::uint32_t http_status(ClientId client) const { return clients_.at(client).http_status; }
    /// The last HTTP reply that a service has sent to the client, or null.
    const model::http::Reply* http_reply(ClientId client) const {
        return clients_.at(client).http_reply.get();
    }
    /// Whether a client waits for the reply of a service.
    bool has_call_in_flight() const;

    /// One sentence for each connection with bytes that its server could not parse.
    std::set<std::string> unparsed() const;
    /// Call it when no client has more to send. The start of a request then counts as unparsed.
    void expect_whole_requests();

    /// From now on, a client that violates a protocol only loses that connection.
    void tolerate_violations() { tolerates_violations_ = true; }
    /// The first such violation since `next_trial`, as in `worker-1 sends ...`. May be empty.
    const std::string& violation() const { return violation_; }

    /// The tap decides on the client's requests to services, until the client is removed.
    void tap(ClientId client, std::shared_ptr<FlowTap> tap) {
        tapped_ = client;
        tap_ = std::move(tap);
    }
    /// Null unless a flow runs.
    FlowTap* tap() const { return tap_.get(); }
    /// The servers with which a client has given up a TLS handshake, and none has finished one.
    std::set<std::string> failed_handshakes() const;

    void record_input(ClientId client) { clients_.at(client).input.emplace(); }
    std::vector<Input> take_input(ClientId client) {
        return std::move(clients_.at(client).input.value());
    }

    /// Closes the client's connections to the server, and refuses new ones until `end_outage`.
    void begin_outage(ClientId client, const model::Server& server);
    void end_outage();

    /// Accepts, reads and writes what it can. First it waits up to `timeout` for a socket or for
    /// one of the other descriptors.
    void poll(std::chrono::microseconds timeout, const std::vector<int>& others);
    /// Whether the last poll found input on any of these, which were among its `others`.
    bool has_found(const std::vector<int>& descriptors) const;
    /// Whether a client has been sent something since the last poll that could wait.
    bool has_just_sent() const { return has_just_sent_; }
    /// When a poll last found anything, on the machine's clock.
    Moment last_event() const { return last_event_; }
    /// Sends at once what `poll` would send without a request, such as heartbeats.
    void send_unasked(const model::Server& server);
    /// Whether a client has sent something that `poll` has yet to read, or has made room for the
    /// rest of a long reply. Input on one of the other descriptors counts too.
    bool has_input(ClientId client, const std::vector<int>& others) const;
    bool has_input(ClientId client, const model::Server& server) const;
    void add_skipped_time(Moment::duration time);

    /// Those whose requests came first come first.
    std::vector<ConnectionId> connections_of(ClientId client) const;
    /// Null if it has been closed.
    const Connection* find(ConnectionId id) const;
    /// A connection that has closed keeps its last state and its address until the next poll.
    const Connection& at(ConnectionId id) const;

    /// The request that waits to be executed, or null. It closes a connection whose client has
    /// left.
    const model::Request* request(ConnectionId id);
    void execute(ConnectionId id);
    /// Sends the reply.
    void answer(ConnectionId id);
    /// The kernel sends this signal to a process group as soon as the client writes. On loopback,
    /// that is before its system call returns.
    void signal_on_input(ConnectionId id, pid_t group, int signal);
    /// Whether anything has happened on such a connection since the client got SIGCONT.
    bool was_signalled(ClientId client) const { return clients_.at(client).was_signalled; }
    void note_continued(ClientId client) {
        has_just_sent_ |= std::exchange(clients_.at(client).was_signalled, false);
    }
    /// Resets the connection. A reply that has not been sent is lost.
    void cut(ConnectionId id);
    /// Stops serving the connection, and returns its socket, which is still open.
    Descriptor abandon(ConnectionId id);

    /// Limits what a client may send in one trial. Starts the count again.
    void next_trial();

private:
    struct Socket : Connection {
        Descriptor descriptor;
        bridge::TlsFilter tls;
        std::string output = {};
        bool is_closing = false;
        std::uint64_t identity = 0;
        int signal = 0;
        /// See `Listener::known_port`.
        std::uint16_t route = 0;
    };
    struct Listener {
        Descriptor descriptor;
        model::Server* server = nullptr;
        std::uint16_t port = 0;
        /// The port by which the server knows the client.
        std::uint16_t known_port = port;
        bool has_connected = false;
        bool is_down = false;

        /// A Unix socket could not listen again, so in an outage it closes each new connection.
        bool is_listening() const { return !is_down || port == 0; }
    };
    struct Client {
        std::shared_ptr<const WorkerLog> log;
        /// An epoll set of those that listen. A service has dozens, which would slow every poll.
        Descriptor listening;
        std::vector<Listener> listeners = {};
        std::map<int, std::function<void()>> watched = {};
        std::uint32_t http_status = 0;
        std::shared_ptr<const model::http::Reply> http_reply = {};
        std::optional<std::vector<Input>> input = {};
        bool was_signalled = false;

        /// Call it when a listener is added, or `is_listening` changes.
        void update_listening(const Listener& listener) const;
    };

    /// Null if it has been closed.
    Socket* open_socket(ConnectionId id);
    std::string unparsed_text(const Socket& socket, const std::string& what) const;
    /// Takes the socket out of service, and returns it.
    Socket& retire(ConnectionId id);
    void accept(ClientId client);
    void accept(ClientId client, Listener& listener);
    void read(ConnectionId id, bool has_hung_up);
    void note_signal(const Socket& socket);
    bool is_tapped(const Socket& socket) const {
        return tap_ && socket.client == tapped_ && socket.server->leads_to_service();
    }
    void hear_server(ConnectionId id);
    /// May close the connection.
    void send(ConnectionId id, const model::Response& reply);
    void close(ConnectionId id);
    /// Closes the connection, or throws if violations are not tolerated.
    void reject(ConnectionId id, const model::ProtocolViolation& violation);
    [[noreturn]] void refuse(ClientId client, const std::string& what) const;

    SharedTime& time_;
    std::unique_ptr<bridge::CertificateAuthority> authority_;
    std::map<ClientId, Client> clients_;
    std::map<ConnectionId, Socket> sockets_;
    /// Those that have closed since the last poll.
    std::map<ConnectionId, Socket> closed_;
    std::set<std::string> unparsed_;
    bool tolerates_violations_ = false;
    /// The bytes from all clients in this trial.
    std::size_t received_ = 0;
    std::string violation_;
    std::set<std::uint16_t> ports_;
    ClientId tapped_{};
    std::shared_ptr<FlowTap> tap_;
    /// For each server that a client has begun TLS with, whether that has ever worked.
    std::map<const model::Server*, bool> handshakes_;
    std::uint32_t last_client_ = 0;
    std::uint64_t last_connection_ = 0;
    std::uint64_t last_request_ = 0;
    std::vector<int> found_;
    bool has_just_sent_ = false;
    Moment last_event_{};
};

}  // namespace redeliver::tester
