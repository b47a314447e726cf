#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "model/rabbitmq/part/broker.h"

namespace redeliver::model::rabbitmq {

struct Publish {
    /// Wait for the broker's confirm.
    bool confirms = true;
    /// Have the message returned if no queue takes it. Only a publish with confirms reports that.
    bool is_mandatory = false;
};

enum class Published : std::uint8_t {
    sent,      ///< It was confirmed. Without confirms, it was only written to the socket.
    returned,  ///< basic.return
    failed     ///< The broker has refused it, or the channel is closed. It may be in a queue.
};

struct Consume {
    std::string queue;
    /// 0 means no limit. Auto-ack ignores it.
    std::uint32_t prefetch = 0;
    bool is_auto_ack = false;
};

/// What an acknowledgement covers.
enum class Covers : std::uint8_t { one, multiple };

/// A connection with one channel, for the actor that made it. Copies share it, and several
/// processes may use them. It never reconnects: make a new one when it is closed.
class Channel {
public:
    /// Blocks until the channel is open, or has failed to open.
    explicit Channel(SimulatedNode& broker);

    /// As far as the client knows.
    bool is_open() const;

    bool bind(const Definitions::Binding& binding);
    Published publish(sim::Subject about, Message message, const Publish& how = {});

    /// basic.qos and basic.consume. Call it once.
    bool consume(const Consume& how);
    /// Blocks until a message has been pushed, and returns nothing once the channel is closed. Only
    /// one process may call it.
    std::optional<Received> next();

    // These have no reply. They return false only if the client knows that the channel is closed.
    bool ack(const Received& message, Covers covers = Covers::one);
    /// basic.nack, with Settlement::requeue or Settlement::discard.
    bool nack(const Received& message, Settlement how, Covers covers = Covers::one);

private:
    struct State;
    /// Runs on the broker if the channel is open there.
    using Method = std::function<queue::Reply(SimulatedNode&, const queue::Caller&)>;

    queue::Ticket send(sim::OperationKind operation, sim::Subject about, Method method,
                       sim::Duration wait = {});
    queue::Reply await(queue::Ticket ticket);
    bool settle(const Received& message, Settlement how, Covers covers);
    /// The client library's own thread. Its standing request is also the heartbeat.
    void read_socket();

    std::shared_ptr<State> state_;
};

}  // namespace redeliver::model::rabbitmq
