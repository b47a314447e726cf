#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/queue/part/server.h"
#include "model/sqs/core/service.h"

namespace redeliver::model::sqs {

using queue::Received;

const PartInfo& sqs_part();

struct QueueOptions {
    std::string name;
    QueueSettings settings = {};
    /// Whether a trial waits until this queue is empty. By default it does, except for a
    /// dead-letter queue.
    std::optional<bool> is_awaited = {};
};

/// SQS in a simulated trial, on a node called `sqs`. A crash of that node is an outage, and loses
/// nothing. A dead-letter queue that a redrive policy names is created too.
class SimulatedService : public queue::Server {
public:
    SimulatedService(const queue::Host& host, const std::vector<QueueOptions>& queues);

    const PartInfo& info() const final { return sqs_part(); }
    void tables(std::vector<Table>& all) const final;
    std::optional<Backlog> backlog() const final;

private:
    friend class Client;

    void advance() final;
    std::optional<sim::WallTime> next_deadline() const final { return core_.next_deadline(); }
    /// Records the events of `core_` as steps. `client` is the node whose request caused them.
    void record_events(sim::NodeId client);
    bool is_awaited(const std::string& queue) const;

    sqs::Service core_;
    std::map<MessageId, sim::Subject> subjects_;
    std::map<std::string, std::optional<bool>> awaited_;
    sim::OperationKind send_ = world().operation("SendMessage");
    sim::OperationKind receive_ = world().operation("ReceiveMessage");
    sim::OperationKind delete_ = world().operation("DeleteMessage");
    sim::OperationKind change_ = world().operation("ChangeMessageVisibility");
};

/// An SQS client for one queue, to be used by the actor that created it. It does not retry: a call
/// that fails or gets no reply returns false, or no messages.
class Client {
public:
    /// Throws std::logic_error if there is no such queue.
    Client(SimulatedService& service, std::string queue);

    /// Sends a message. `delay` is DelaySeconds. Real SQS refuses it on a FIFO queue, but this
    /// function does not check that.
    bool send(sim::Subject about, Message message, std::optional<sim::Duration> delay = {});
    /// A long poll. Throws std::logic_error unless `max_messages` is from 1 to 10.
    std::vector<Received> receive(std::size_t max_messages = 1,
                                  sim::Duration wait = std::chrono::seconds{20});
    /// Deletes a message. On a standard queue, the call succeeds but deletes nothing if the message
    /// has been received again since. On a FIFO queue, the call fails once the visibility timeout
    /// has ended.
    bool delete_message(const Received& message);
    bool change_visibility(const Received& message, sim::Duration timeout);

private:
    queue::Reply call(sim::OperationKind operation, sim::Subject about, queue::Request request);

    SimulatedService& service_;
    std::string queue_;
    sim::ConnectionId connection_;
};

}  // namespace redeliver::model::sqs
