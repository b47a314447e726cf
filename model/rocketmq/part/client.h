#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "model/rocketmq/core/options.h"
#include "sim/network.h"

namespace redeliver::model::rocketmq {

class SimulatedBroker;

/// A message as a listener gets it.
struct Received {
    sim::Subject message = sim::Subject::none;
    std::string body = {};
    /// msgId. The producer makes one for each call of `send`, and retries keep it.
    std::uint64_t message_id = 0;
    /// The position in the commit log, as in offsetMsgId. Each stored copy has its own.
    std::uint64_t offset = 0;
    /// How often the message has been retried after a failure. A redelivery after a crash or a
    /// rebalance does not count.
    std::uint32_t reconsume_times = 0;
    /// For a half message, the number of this transaction check, counted from 1.
    std::uint32_t check = 0;
};

/// A producer, owned by the actor that created it. Sending to an unknown topic throws
/// std::logic_error.
class Producer {
public:
    Producer(SimulatedBroker& broker, std::string group);

    /// Sends a message. It retries twice if the connection fails, but not after a timeout. The
    /// promise `none_lost` counts the message as accepted if the status is `ok` or
    /// `flush_disk_timeout`.
    SendStatus send(sim::Subject about, const Message& message);

    /// sendMessageInTransaction. Sends a half message, calls `execute_local` only if the status is
    /// `ok`, and sends its result one-way: nobody notices if that request is lost. After
    /// `flush_disk_timeout` it sends a rollback. The message counts as accepted for `none_lost`
    /// when `execute_local` returns `commit`.
    SendStatus send_in_transaction(sim::Subject about, const Message& message,
                                   const std::function<TransactionState()>& execute_local);

    /// checkLocalTransaction. Starts a thread on the caller's node that answers the broker's checks
    /// for this producer group until the node crashes. `check` may block, and needs its own
    /// database connection. A check that finds no producer still counts towards the limit.
    void answer_checks(std::function<TransactionState(const Received&)> check);

private:
    struct Sent {
        SendStatus status = SendStatus::failed;
        std::uint64_t offset = 0;
    };
    Sent store(sim::Subject about, const Message& message,
               const std::optional<std::string>& transaction_group);
    void end_transaction(const Received& half, TransactionState state);

    SimulatedBroker& broker_;
    std::string group_;
    sim::ConnectionId connection_;
};

enum class Listener : std::uint8_t { concurrent, orderly };

struct ConsumerOptions {
    std::string group;
    Listener listener = Listener::concurrent;
    /// maxReconsumeTimes. The default is 16 for a concurrent listener, and no limit for an orderly
    /// one.
    std::optional<std::uint32_t> max_reconsume_times = {};
    /// suspendCurrentQueueTimeMillis: the delay before an orderly listener retries a failed
    /// message.
    sim::Duration suspend_time = std::chrono::seconds{1};
    /// An orderly consumer renews its locks this often, and trusts a lock for `lock_validity`.
    sim::Duration lock_renewal = std::chrono::seconds{20};
    sim::Duration lock_validity = std::chrono::seconds{30};
};

/// A push consumer, owned by the actor that created it. The consumers of a group divide its queues
/// among them. Either call `listen`, or call `take` and then `succeed` or `fail` for each message.
/// With a concurrent listener, other threads of the node may call `succeed` and `fail`, in any
/// order.
class Consumer {
public:
    /// Throws std::logic_error if the broker's options have no such group.
    Consumer(SimulatedBroker& broker, ConsumerOptions options);

    /// Calls the listener for one message at a time, forever. The listener returns true for
    /// success.
    [[noreturn]] void listen(const std::function<bool(const Received&)>& listener);

    /// Waits up to 15 s for the next message. If it returns nullopt, even early, call it again.
    std::optional<Received> take();
    /// Reports CONSUME_SUCCESS, and commits the queue's offset up to its first unfinished message.
    /// Returns false if a rebalance has taken the message's queue away, or if the broker has not
    /// confirmed the commit. In the second case, the next pull sends the offset again.
    bool succeed(const Received& message);
    /// Reports RECONSUME_LATER, which sends the message back to the broker for a retry or as a dead
    /// letter. An orderly listener reports SUSPEND_CURRENT_QUEUE_A_MOMENT instead, and `take`
    /// returns the message again, until `max_reconsume_times` makes it a dead letter.
    void fail(const Received& message);

private:
    class State;
    /// Shared with the thread that renews the locks.
    std::shared_ptr<State> state_;
};

}  // namespace redeliver::model::rocketmq
