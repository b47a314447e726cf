#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "model/kafka/wire/peer.h"
#include "model/kafka/wire/reply.h"
#include "model/kafka/wire/request.h"
#include "model/kafka/wire/settings.h"
#include "model/protocol.h"

namespace redeliver::model::kafka::wire {

class Node;

/// A single-node Kafka broker without I/O: it parses request bytes, calls the model, and returns
/// response bytes. As in Kafka, a connection has one request at a time: call `request`, then
/// `execute`, then `reply` until it returns something.
///
/// After a ProtocolViolation, close that connection. The others are not affected.
class Endpoint {
public:
    Endpoint(const Settings& settings, sim::WallTime now);
    ~Endpoint();
    Endpoint(const Endpoint&) = delete;
    Endpoint& operator=(const Endpoint&) = delete;

    void open(ConnectionId connection, const Peer& peer);
    /// As in Kafka, a group member outlives its connection until its session ends.
    void close(ConnectionId connection);
    /// Buffers bytes from the client, which may end in the middle of a request. Throws
    /// ProtocolViolation.
    void feed(ConnectionId connection, std::string_view bytes);
    /// Bytes that were fed and not yet parsed.
    std::size_t buffered(ConnectionId connection) const;

    /// The request to execute next. Null if none has fully arrived, or if the previous reply has
    /// not been taken. Does not change the broker's state. Throws ProtocolViolation.
    const Request* request(ConnectionId connection);
    void execute(ConnectionId connection);
    /// Responds to the current request with this body, instead of executing it.
    void answer(ConnectionId connection, const Value& body);
    /// Responds to the current request with this error, instead of executing it.
    void refuse(ConnectionId connection, Error error);
    /// The error that the current request will get because its connection goes to a broker id that
    /// is not the leader (see `Node::move_leadership`), or `Error::none`.
    Error wrong_node_error(ConnectionId connection) const;
    /// Takes the reply, or returns nullopt while a Fetch, JoinGroup or SyncGroup still waits. Try
    /// again after `execute` on any connection, and after `advance`.
    std::optional<Reply> reply(ConnectionId connection);

    /// The clock moves only by this call, and never back.
    void advance(sim::WallTime now);
    /// The time of the next timeout. Call `advance` no later than this.
    std::optional<sim::WallTime> next_deadline() const;

    Node& node();

private:
    struct Connection;
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace redeliver::model::kafka::wire
