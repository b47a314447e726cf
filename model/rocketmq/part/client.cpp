// The lambdas that take a Caller run on the broker. They capture copies, because a crash of the
// client destroys its stack.

#include "model/rocketmq/part/client.h"

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <utility>

#include "model/rocketmq/part/broker.h"

namespace redeliver::model::rocketmq {

namespace {

using namespace std::chrono_literals;
using queue::Caller;
using queue::calling_process;
using queue::Reply;

/// The first attempt, plus the Java client's default of 2 for retryTimesWhenSendFailed.
constexpr int send_attempts = 3;
constexpr sim::Duration long_poll = 15s;
/// The pause after a failed request, and between attempts to take a lock.
constexpr sim::Duration retry_pause = 1s;
/// If a failed message cannot be sent back to the broker, a concurrent consumer retries it locally
/// after this delay.
constexpr sim::Duration local_retry_delay = 5s;

Reply reply_with(const Received& message) {
    return {.messages = {{message.message, {}, message.offset, message.reconsume_times}}};
}

}  // namespace

Producer::Producer(SimulatedBroker& broker, std::string group)
    : broker_(broker), group_(std::move(group)), connection_(broker.connect()) {}

Producer::Sent Producer::store(sim::Subject about, const Message& message,
                               const std::optional<std::string>& transaction_group) {
    if (!broker_.core_.has_topic(message.topic))
        throw std::logic_error("RocketMQ has no topic '" + message.topic +
                               "'; add it to its options");
    broker_.subjects_.push_back(about);
    const Options& options = broker_.core_.options();
    const bool is_sync = options.flush == Flush::sync;
    // A send waits for the flush only if the disk can stall. Otherwise a synchronous flush is
    // instant.
    const sim::Duration wait =
        is_sync && options.disk_stall > 0s ? options.sync_flush_timeout : sim::Duration{};
    const auto execute = [&mq = broker_, about, message, transaction_group, is_sync, wait,
                          id = broker_.subjects_.size(), offset = Offset{},
                          gives_up = sim::Instant{}](const Caller& caller) mutable {
        if (offset == 0) {
            offset = mq.core_.send(message, id, transaction_group).value_or(0);
            gives_up = mq.world().now() + wait;
            mq.record_events(caller.node);
        }
        SendStatus status = SendStatus::ok;
        if (offset == 0) {
            status = SendStatus::illegal;
            mq.log<Action::refused>(caller.node, about, {},
                                    transaction_group ? "a half message cannot have a delay"
                                                      : "its timer is beyond timerMaxDelaySec");
        } else if (is_sync && !mq.core_.is_flushed(offset)) {
            if (mq.world().now() < gives_up) return Reply{};
            status = SendStatus::flush_disk_timeout;
            mq.log<Action::flush_timed_out>(caller.node, about);
        }
        return Reply{.messages = {{.tag = offset}}, .code = static_cast<std::uint32_t>(status)};
    };
    const sim::Process& self = calling_process();
    const sim::Instant timeout = self.now() + wait + retry_pause;
    for (int attempt = 0; attempt < send_attempts && self.now() < timeout; ++attempt)
        if (const auto reply = broker_.call(connection_, "SendMessage", about, {execute, wait}))
            return {static_cast<SendStatus>(reply->code), reply->messages.at(0).tag};
    return {};
}

SendStatus Producer::send(sim::Subject about, const Message& message) {
    const SendStatus status = store(about, message, {}).status;
    if (status == SendStatus::ok || status == SendStatus::flush_disk_timeout)
        broker_.log<Action::accepted>(calling_process().node(), about, {},
                                      status == SendStatus::ok ? "SEND_OK" : "FLUSH_DISK_TIMEOUT");
    return status;
}

SendStatus Producer::send_in_transaction(sim::Subject about, const Message& message,
                                         const std::function<TransactionState()>& execute_local) {
    const auto [status, half] = store(about, message, group_);
    if (status == SendStatus::illegal || status == SendStatus::failed) return status;
    const TransactionState state =
        status == SendStatus::ok ? execute_local() : TransactionState::rollback;
    if (state == TransactionState::commit)
        broker_.log<Action::transaction_committed>(calling_process().node(), about);
    end_transaction({.message = about, .offset = half}, state);
    return status;
}

void Producer::end_transaction(const Received& half, TransactionState state) {
    const auto execute = [&mq = broker_, half, state](const Caller& caller) {
        mq.core_.end_transaction(half.offset, state, half.check);
        mq.record_events(caller.node);
        return Reply{};
    };
    // The request is one-way, so its result is ignored, and it is never resent. Wait anyway: a lost
    // request blocks the simulated connection until the client times out and closes it.
    broker_.call(connection_, "EndTransaction", half.message, {execute});
}

void Producer::answer_checks(std::function<TransactionState(const Received&)> check) {
    calling_process().spawn(
        [&mq = broker_, group = group_, check = std::move(check)](sim::Process& self) {
            Producer producer(mq, group);
            while (true) {
                // The real broker pushes transaction checks to the producer. The model uses a long
                // poll, which has the same effect.
                const auto half = std::make_shared<Received>();
                const auto execute = [&mq, group, half](const Caller& caller) {
                    auto& [producers, waiting] = mq.checks_[group];
                    producers.insert(caller.session);
                    if (waiting.empty()) return Reply{};
                    *half = std::move(waiting.front());
                    waiting.pop_front();
                    return reply_with(*half);
                };
                const auto reply = mq.call(producer.connection_, "CheckTransactionState",
                                           sim::Subject::none, {execute, long_poll});
                if (!reply)
                    self.sleep_for(retry_pause);
                else if (!reply->messages.empty())
                    producer.end_transaction(*half, check(*half));
            }
        });
}

class Consumer::State {
public:
    State(SimulatedBroker& broker, ConsumerOptions options)
        : mq_(broker),
          options_(std::move(options)),
          connection_(broker.connect()),
          // Put the node's number in the high bits of the id. Real client ids start with the host's
          // address, and queues are assigned in the order of the ids.
          id_(static_cast<ClientId>(calling_process().node()) << 32U |
              ++broker.consumers_started_) {}

    std::optional<Received> take() {
        if (is_orderly() && !std::ranges::all_of(queues_, [&](const auto& each) {
                return may_consume(each.second);
            }))
            lock("LockBatchMQ");
        const sim::Process& self = calling_process();
        sim::Duration wait = long_poll;
        for (auto& [id, queue] : queues_) {
            if (!may_consume(queue)) {
                wait = std::min(wait, retry_pause);
            } else if (const auto first = queue.retries.begin(); first != queue.retries.end()) {
                if (first->first <= self.now()) {
                    Received message = std::move(queue.retries.extract(first).mapped());
                    mq_.log<Action::redelivered_locally>(self.node(), message.message, {}, {},
                                                         message.reconsume_times);
                    return message;
                }
                wait = std::min(wait, first->first - self.now());
            }
        }
        return pull(wait);
    }

    bool succeed(const Received& message) {
        const auto found = queue_of(message);
        if (found == queues_.end()) return false;
        found->second.unfinished.erase(message.offset);
        const auto execute = [&mq = mq_, group = options_.group, queue = found->first,
                              next = found->second.offset_to_commit()](const Caller& caller) {
            mq.core_.commit(group, queue, next);
            mq.record_events(caller.node);
            return Reply{};
        };
        return mq_.call(connection_, "UpdateConsumerOffset", message.message, {execute})
            .has_value();
    }

    void fail(Received message) {
        if (queue_of(message) == queues_.end()) return;
        const std::uint32_t limit = options_.max_reconsume_times.value_or(
            is_orderly() ? std::numeric_limits<std::int32_t>::max() : default_max_reconsume_times);
        const auto execute = [&mq = mq_, group = options_.group, message,
                              limit](const Caller& caller) {
            mq.core_.send_back(group,
                               {.message_id = message.message_id,
                                .body = message.body,
                                .reconsume_times = message.reconsume_times},
                               limit);
            mq.record_events(caller.node);
            return Reply{};
        };
        if ((!is_orderly() || message.reconsume_times >= limit) &&
            mq_.call(connection_, "ConsumerSendMsgBack", message.message, {execute})) {
            succeed(message);
        } else if (const auto found = queue_of(message); found != queues_.end()) {
            ++message.reconsume_times;
            const sim::Duration delay = is_orderly() ? options_.suspend_time : local_retry_delay;
            found->second.retries.emplace(calling_process().now() + delay, std::move(message));
        }
    }

    /// Takes or renews the locks of an orderly consumer. It is also the heartbeat of any consumer.
    void lock(std::string_view operation) {
        // Whether the client holds each queue's lock. The request carries the client's view, and
        // the broker overwrites it with the result.
        const auto locks = std::make_shared<std::map<QueueId, bool>>();
        if (is_orderly())
            for (const auto& [id, queue] : queues_) (*locks)[id] = may_consume(queue);
        const auto execute = [&mq = mq_, group = options_.group, client = id_,
                              locks](const Caller& caller) {
            mq.consumers_[client] = caller.session;
            mq.core_.heartbeat(group, client);
            Reply reply;
            for (auto& [id, is_held] : *locks) {
                const bool was_held = std::exchange(is_held, mq.core_.lock(group, id, client));
                reply.code = 2 * reply.code + (is_held ? 1 : 0);
                if (is_held && !was_held)
                    mq.log<Action::locked>(caller.node, sim::subject_of(caller.node), id.name());
            }
            return reply;
        };
        if (!mq_.call(connection_, operation, sim::Subject::none, {execute})) return;
        for (const auto& [id, is_held] : *locks) {
            const auto found = queues_.find(id);
            if (found == queues_.end()) continue;
            if (is_held)
                found->second.locked_at = calling_process().wall_now();
            else
                found->second = {};
        }
    }

private:
    /// The client's state for one assigned queue. The Java client calls it a ProcessQueue.
    struct Queue {
        /// The next offset to pull. It is 0 until the first message has arrived, which means that a
        /// pull starts at the group's committed offset.
        Offset next = 0;
        std::set<Offset> unfinished;
        std::multimap<sim::Instant, Received> retries;
        std::optional<sim::WallTime> locked_at;

        Offset offset_to_commit() const { return unfinished.empty() ? next : *unfinished.begin(); }
    };
    /// The part of a pull request for one queue: whether to read it, from where, and what to
    /// commit.
    struct Position {
        bool is_read = false;
        Offset next = 0;
        Offset commit = 0;
    };
    struct Pulled {
        std::optional<std::vector<QueueId>> new_share;
        std::optional<Stored> message;
    };

    bool is_orderly() const { return options_.listener == Listener::orderly; }

    bool may_consume(const Queue& queue) const {
        return !is_orderly() ||
               (queue.locked_at &&
                calling_process().wall_now() - *queue.locked_at <= options_.lock_validity);
    }

    /// Finds the queue in which the message is unfinished. Returns `queues_.end()` if a rebalance
    /// has taken that queue away. The client then ignores the listener's result.
    std::map<QueueId, Queue>::iterator queue_of(const Received& message) {
        return std::ranges::find_if(queues_, [&](const auto& each) {
            return each.second.unfinished.contains(message.offset);
        });
    }

    /// The broker's side of a pull. The long poll calls it repeatedly, until there is a message or
    /// a new queue assignment, or the poll times out.
    static Reply serve_pull(SimulatedBroker& mq, const std::string& group, ClientId client,
                            const std::map<QueueId, Position>& positions, sim::NodeId node,
                            Pulled& result) {
        const std::vector<QueueId> share = mq.core_.share(group, client);
        if (share.size() != positions.size() ||
            !std::ranges::all_of(share, [&](const auto& id) { return positions.contains(id); })) {
            std::string names;
            for (const QueueId& id : share) names += (names.empty() ? "" : ", ") + id.name();
            mq.log<Action::rebalanced>(node, sim::subject_of(node),
                                       names.empty() ? "no queue" : names);
            result.new_share = share;
            return {.is_ok = false, .code = static_cast<std::uint32_t>(share.size())};
        }
        const Stored* oldest = nullptr;
        for (const auto& [id, position] : positions) {
            if (!position.is_read) continue;
            const Stored* const first = mq.core_.pull(
                id, position.next > 0 ? position.next : mq.core_.committed(group, id));
            if (first != nullptr && (oldest == nullptr || first->offset < oldest->offset))
                oldest = first;
        }
        if (oldest == nullptr) return {};
        result.message = *oldest;
        const Received message = mq.received(*oldest);
        mq.log<Action::delivered>(node, message.message, oldest->queue.name(), {},
                                  message.reconsume_times);
        return reply_with(message);
    }

    std::optional<Received> pull(sim::Duration wait) {
        std::map<QueueId, Position> positions;
        for (const auto& [id, queue] : queues_)
            positions[id] = {may_consume(queue) && (!is_orderly() || queue.unfinished.empty()),
                             queue.next, queue.offset_to_commit()};
        const auto result = std::make_shared<Pulled>();
        const auto execute = [&mq = mq_, group = options_.group, client = id_, positions, result,
                              is_new = true](const Caller& caller) mutable {
            if (std::exchange(is_new, false)) {
                mq.consumers_[client] = caller.session;
                mq.core_.heartbeat(group, client);
                for (const auto& [id, position] : positions)
                    if (position.commit > 0) mq.core_.commit(group, id, position.commit);
                mq.record_events(caller.node);
            }
            return serve_pull(mq, group, client, positions, caller.node, *result);
        };
        if (!mq_.call(connection_, "PullMessage", sim::Subject::none, {execute, wait})) {
            calling_process().sleep_for(retry_pause);
            return {};
        }
        if (result->new_share) rebalance(*result->new_share);
        if (!result->message) return {};
        const Stored& message = *result->message;
        const auto found = queues_.find(message.queue);
        // The lock is checked before each message, and never while the listener runs.
        if (found == queues_.end() || !may_consume(found->second)) return {};
        found->second.next = message.offset + 1;
        found->second.unfinished.insert(message.offset);
        return mq_.received(message);
    }

    void rebalance(const std::vector<QueueId>& share) {
        std::map<QueueId, Queue> dropped = std::exchange(queues_, {});
        for (const QueueId& id : share) {
            queues_[id] = std::move(dropped[id]);
            dropped.erase(id);
        }
        if (!is_orderly() || dropped.empty()) return;
        const auto execute = [&mq = mq_, group = options_.group, client = id_,
                              dropped](const Caller& caller) {
            for (const auto& [id, queue] : dropped) {
                mq.core_.unlock(group, id, client);
                if (queue.locked_at)
                    mq.log<Action::unlocked>(caller.node, sim::subject_of(caller.node), id.name());
            }
            return Reply{};
        };
        mq_.call(connection_, "UnlockBatchMQ", sim::Subject::none, {execute});
    }

    SimulatedBroker& mq_;
    ConsumerOptions options_;
    sim::ConnectionId connection_;
    ClientId id_;
    std::map<QueueId, Queue> queues_;
};

Consumer::Consumer(SimulatedBroker& broker, ConsumerOptions options) {
    if (!broker.core_.has_group(options.group))
        throw std::logic_error("RocketMQ has no consumer group '" + options.group +
                               "'; add it to its options");
    const sim::Duration period = options.lock_renewal;
    if (period <= 0s || options.suspend_time <= 0s)
        throw std::logic_error("lock_renewal and suspend_time must be positive");
    state_ = std::make_shared<State>(broker, std::move(options));
    calling_process().spawn([consumer = std::weak_ptr(state_), period](sim::Process& self) {
        self.set_background(true);
        while (!consumer.expired()) {
            self.sleep_for(period);
            if (const auto state = consumer.lock()) state->lock("HeartBeat");
        }
    });
}

void Consumer::listen(const std::function<bool(const Received&)>& listener) {
    while (true) {
        const std::optional<Received> message = take();
        if (!message) continue;
        if (listener(*message))
            succeed(*message);
        else
            fail(*message);
    }
}

std::optional<Received> Consumer::take() { return state_->take(); }

bool Consumer::succeed(const Received& message) { return state_->succeed(message); }

void Consumer::fail(const Received& message) { state_->fail(message); }

}  // namespace redeliver::model::rocketmq
