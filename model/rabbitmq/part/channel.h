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
    /// Asks for a basic.return if no queue takes the message. `publish` reports the return only if
    /// `confirms` is set.
    bool is_mandatory = false;
};

enum class Published : std::uint8_t {
    sent,      ///< The broker confirmed it. Without confirms, it was only written to the socket.
    returned,  ///< basic.return: no queue took the mandatory message.
    failed     ///< Refused, or the channel is closed. The message may still be in a queue.
};

struct Consume {
    std::string queue;
    /// The limit on unacknowledged deliveries. 0 means no limit. Auto-ack ignores it.
    std::uint32_t prefetch = 0;
    bool is_auto_ack = false;
};

/// Whether an ack or nack covers one delivery, or all earlier ones on the channel as well.
enum class Covers : std::uint8_t { one, multiple };

/// A connection with one channel, owned by the actor that created it. Copies share the channel, and
/// several processes may use them. It never reconnects: create a new one when it is closed.
class Channel {
public:
    /// Blocks until the channel is open, or has failed to open.
    explicit Channel(SimulatedNode& broker);

    /// Whether the client believes that the channel is open. The broker may have closed it already.
    bool is_open() const;

    bool bind(const Definitions::Binding& binding);
    Published publish(sim::Subject about, Message message, const Publish& how = {});

    /// Sends basic.qos and basic.consume. Call it only once.
    bool consume(const Consume& how);
    /// Blocks until a message has been pushed, and returns nothing once the channel is closed. Only
    /// one process may call it.
    std::optional<Received> next();

    // `ack` and `nack` get no reply. They return false only if the client knows that the channel is
    // closed.
    bool ack(const Received& message, Covers covers = Covers::one);
    /// Sends basic.nack. `how` is Settlement::requeue or Settlement::discard.
    bool nack(const Received& message, Settlement how, Covers covers = Covers::one);

private:
    struct State;
    /// The function that executes a request. It runs on the broker, if the broker still has the
    /// channel open.
    using Method = std::function<queue::Reply(SimulatedNode&, const queue::Caller&)>;

    queue::Ticket send(sim::OperationKind operation, sim::Subject about, Method method,
                       sim::Duration wait = {});
    queue::Reply await(queue::Ticket ticket);
    bool settle(const Received& message, Settlement how, Covers covers);
    /// The client library's background thread. It receives deliveries with a long poll, which also
    /// serves as the heartbeat.
    void read_socket();

    std::shared_ptr<State> state_;
};

}  // namespace redeliver::model::rabbitmq
