#include "model/pulsar/part/client.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <stdexcept>
#include <utility>

namespace redeliver::model::pulsar {

using namespace std::chrono_literals;
using queue::Caller;
using queue::calling_process;
using queue::Happening;
using queue::Reply;

Producer::Producer(SimulatedBroker& broker, std::string topic)
    : broker_(broker), topic_(std::move(topic)), connection_(broker.connect()) {}

bool Producer::send(sim::Subject about, Message message) {
    sim::Process& self = calling_process();
    // Without a delay, use time zero, so that a sender's fast clock cannot delay the message.
    const sim::WallTime deliver_at =
        message.deliver_after > 0s ? self.wall_now() + message.deliver_after : sim::WallTime{};
    const auto execute = [&broker = broker_, topic = topic_, deliver_at,
                          stored = StoredMessage{about, std::move(message.key),
                                                 std::move(message.body)}](const Caller& caller) {
        broker.publish(caller.node, topic, stored, deliver_at);
        return Reply{};
    };
    const sim::RequestTo to{
        .connection = connection_, .operation = broker_.send_, .subject = about};
    if (!broker_.send(to, {execute}).await(self).arrived()) return false;
    broker_.record<Happening::accepted>(self.node(), about, {"sent", {}, "it has a receipt"});
    return true;
}

struct Consumer::State : std::enable_shared_from_this<State> {
    State(SimulatedBroker& of, ConsumerOptions chosen)
        : broker(of), options(std::move(chosen)), connection(of.connect()) {}

    /// Runs `command` on the broker if this consumer is connected there.
    std::optional<Reply> call(sim::OperationKind operation, sim::Subject about,
                              std::function<Reply(ConsumerId)> command, sim::Duration wait = {});
    /// The client library's background thread. It subscribes and fetches messages, and its requests
    /// also serve as the keep-alive.
    void run_connection();
    void subscribe();
    std::size_t permits() const;
    void fetch();
    bool acknowledge(const Received& message, bool is_cumulative);
    /// Starts a timer that asks for the message's redelivery. It replaces the message's old timer.
    void redeliver_after(sim::Duration delay, const Received& message, std::string_view why);
    void redeliver(const Received& message, std::string_view why);
    void dead_letter(const Received& message);
    void forget_messages();
    void wake(sim::Process*& process) {
        if (process != nullptr) broker.world().signal(*std::exchange(process, nullptr));
    }

    SimulatedBroker& broker;
    ConsumerOptions options;
    sim::ConnectionId connection;
    std::string path = SimulatedBroker::path_of(options.topic, options.subscription);
    bool is_shared = false;
    bool is_connected = false;
    /// Counts connection attempts, so that a late failure on an old connection does not close the
    /// current one.
    std::uint32_t connections = 0;
    /// Counts the requests to redeliver all messages. A reply from an earlier epoch was in flight
    /// during such a request, and is discarded.
    std::uint32_t epoch = 0;
    /// Prefetched messages, each with the number of the step at which it arrived.
    std::deque<std::pair<Received, sim::StepNumber>> receiver_queue;
    /// The messages that the application holds, each with the number of its timer, or 0.
    std::map<MessageNumber, std::uint64_t> held;
    std::uint64_t timers = 0;
    // The application and the fetcher thread wake each other. Each pointer is set only while its
    // process waits.
    sim::Process* application = nullptr;
    sim::Process* fetcher = nullptr;
};

std::optional<Reply> Consumer::State::call(sim::OperationKind operation, sim::Subject about,
                                           std::function<Reply(ConsumerId)> command,
                                           sim::Duration wait) {
    if (!is_connected) return {};
    const auto execute = [&on = broker, command = std::move(command)](const Caller& caller) {
        return on.peers_.contains(caller.session) ? command(caller.session) : Reply{.is_ok = false};
    };
    const std::uint32_t used = connections;
    auto outcome = broker
                       .send({.connection = connection,
                              .operation = operation,
                              .subject = about,
                              .continuity = sim::Continuity::same_session},
                             {execute, wait})
                       .await(calling_process());
    if (outcome.arrived() && outcome->is_ok) return std::move(outcome.value());
    if (used == connections) {
        is_connected = false;
        forget_messages();
        wake(fetcher);
    }
    return {};
}

void Consumer::State::forget_messages() {
    receiver_queue.clear();
    held.clear();
}

void Consumer::State::run_connection() {
    sim::Process& self = calling_process();
    self.set_background(true);
    while (!self.is_dying()) {
        subscribe();
        while (is_connected && !self.is_dying()) fetch();
        self.sleep_for(1s);
    }
}

void Consumer::State::subscribe() {
    const auto execute = [&on = broker, subscription = path](const Caller& caller) {
        return Reply{.is_ok = on.subscribe(caller, subscription)};
    };
    ++connections;
    epoch = 0;
    auto outcome =
        broker.send({.connection = connection, .operation = broker.subscribe_}, {execute})
            .await(calling_process());
    is_connected = outcome.arrived() && outcome->is_ok;
}

std::size_t Consumer::State::permits() const {
    if (options.receiver_queue_size == 0) return application != nullptr ? 1 : 0;
    return options.receiver_queue_size - receiver_queue.size();
}

void Consumer::State::fetch() {
    constexpr sim::Duration keep_alive_interval = keep_alive_timeout / 2;
    if (permits() == 0) {
        sim::Process& self = calling_process();
        fetcher = &self;
        self.wait_for_signal_until(self.now() + keep_alive_interval);
        fetcher = nullptr;
    }
    const std::size_t wanted = permits();
    const auto dispatch = [&on = broker, wanted](ConsumerId id) { return on.dispatch(id, wanted); };
    auto reply =
        call(broker.flow_, sim::Subject::none, dispatch, wanted > 0 ? keep_alive_interval : 0s);
    if (!reply || !is_connected || reply->code < epoch) return;
    for (Received& each : reply->messages)
        receiver_queue.emplace_back(std::move(each), broker.world().cause());
    if (!receiver_queue.empty()) wake(application);
}

bool Consumer::State::acknowledge(const Received& message, bool is_cumulative) {
    held.erase(held.lower_bound(is_cumulative ? 0 : message.tag), held.upper_bound(message.tag));
    const auto command = [&on = broker, message, is_cumulative](ConsumerId id) {
        on.acknowledge(id, message, is_cumulative);
        return Reply{};
    };
    return call(broker.ack_, message.message, command).has_value();
}

void Consumer::State::redeliver_after(sim::Duration delay, const Received& message,
                                      std::string_view why) {
    const std::uint64_t timer = held[message.tag] = ++timers;
    calling_process().spawn(
        [state = shared_from_this(), delay, message, why, timer](sim::Process& self) {
            // A background process does not keep the trial running. The unacknowledged message
            // does.
            self.set_background(true);
            self.sleep_for(delay);
            const auto found = state->held.find(message.tag);
            if (found != state->held.end() && found->second == timer)
                state->redeliver(message, why);
        });
}

void Consumer::State::redeliver(const Received& message, std::string_view why) {
    if (options.max_redeliver_count > 0 && message.deliveries > options.max_redeliver_count)
        return dead_letter(message);
    held.erase(message.tag);
    if (!is_shared) {
        ++epoch;
        forget_messages();
        wake(fetcher);
    }
    call(broker.redeliver_, message.message, [&on = broker, tag = message.tag, why](ConsumerId id) {
        on.redeliver(id, tag, why);
        return Reply{};
    });
}

void Consumer::State::dead_letter(const Received& message) {
    const std::string topic = options.dead_letter_topic.empty()
                                  ? options.topic + '-' + options.subscription + "-DLQ"
                                  : options.dead_letter_topic;
    const auto publish = [&on = broker, message, topic](ConsumerId id) {
        const SimulatedBroker::Peer& peer = on.peers_.at(id);
        // The real client takes the key from its own copy of the message.
        const auto& entries = on.subscription_of(peer).messages().entries();
        const auto original = entries.find(message.tag);
        const std::string key = original == entries.end() ? "" : original->second.payload.key;
        on.publish(peer.node, topic, {message.message, key, message.body}, {});
        return Reply{};
    };
    // The publish and the acknowledgement are separate requests, so a crash between them can
    // dead-letter the message twice.
    if (call(broker.send_, message.message, publish)) acknowledge(message, false);
}

Consumer::Consumer(SimulatedBroker& broker, ConsumerOptions options)
    : state_(std::make_shared<State>(broker, std::move(options))) {
    const auto found = broker.subscriptions_.find(state_->path);
    if (found == broker.subscriptions_.end())
        throw std::logic_error("Pulsar has no subscription '" + state_->path +
                               "'; add it to its options");
    state_->is_shared = is_shared(found->second.core.type());
    calling_process().spawn([state = state_](sim::Process&) { state->run_connection(); });
}

Received Consumer::receive() {
    State& state = *state_;
    sim::Process& self = calling_process();
    while (state.receiver_queue.empty()) {
        if (self.is_dying()) return {};
        state.application = &self;
        state.wake(state.fetcher);
        self.wait_until_signalled();
    }
    auto [message, arrival] = std::move(state.receiver_queue.front());
    state.receiver_queue.pop_front();
    self.world().set_cause(arrival);
    if (state.permits() > 0) state.wake(state.fetcher);
    state.held[message.tag] = 0;
    if (state.options.ack_timeout > 0s)
        state.redeliver_after(state.options.ack_timeout, message, "its ack timeout has ended");
    return std::move(message);
}

bool Consumer::acknowledge(const Received& message) { return state_->acknowledge(message, false); }

bool Consumer::acknowledge_cumulative(const Received& message) {
    if (state_->is_shared)
        throw std::logic_error("the subscription '" + state_->path +
                               "' is shared and has no cumulative acknowledgement; "
                               "acknowledge each message");
    return state_->acknowledge(message, true);
}

void Consumer::negative_acknowledge(const Received& message) {
    // After an ack timeout or a lost connection, the broker has taken the message back already.
    if (!state_->held.contains(message.tag)) return;
    state_->broker.record<Happening::nacked>(calling_process().node(), message.message, {"nack"});
    state_->redeliver_after(state_->options.negative_ack_delay, message,
                            "the delay of its negative acknowledgement has ended");
}

}  // namespace redeliver::model::pulsar
