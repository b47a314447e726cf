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

/// A Kafka broker of one node, between bytes and the model. As in Kafka, a connection has one
/// request at a time: call `request`, then `execute`, then `reply` until it returns something.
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
    /// Takes bytes as they arrive, cut anywhere. Throws ProtocolViolation.
    void feed(ConnectionId connection, std::string_view bytes);
    /// Bytes that were fed and not yet parsed.
    std::size_t buffered(ConnectionId connection) const;

    /// The request to execute next. Null if none has fully arrived, or if the reply to the last one
    /// has not been taken. It changes nothing in the broker. Throws ProtocolViolation.
    const Request* request(ConnectionId connection);
    void execute(ConnectionId connection);
    /// Responds with this body in place of `execute`.
    void answer(ConnectionId connection, const Value& body);
    /// The same with an error for the whole request.
    void refuse(ConnectionId connection, Error error);
    /// The error that the request will get because it has reached the wrong node, if any.
    Error misdirection(ConnectionId connection) const;
    /// Nothing while a Fetch, JoinGroup or SyncGroup waits. Ask again after `execute` on any
    /// connection, and after `advance`.
    std::optional<Reply> reply(ConnectionId connection);

    /// The clock moves only by this call, and never back.
    void advance(sim::WallTime now);
    /// When to call `advance` at the latest.
    std::optional<sim::WallTime> next_deadline() const;

    Node& node();

private:
    struct Connection;
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace redeliver::model::kafka::wire
