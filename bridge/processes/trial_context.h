#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bridge/processes/effect_counter.h"
#include "bridge/processes/gate.h"
#include "bridge/processes/message_numbers.h"
#include "bridge/processes/recovery_history.h"
#include "bridge/processes/worker_pool.h"
#include "explore/processes/message.h"
#include "explore/processes/request_history.h"
#include "explore/processes/setup.h"
#include "model/group_broker.h"

namespace redeliver::bridge {

/// What earlier trials have shown about the workers.
struct Observations {
    using Milliseconds = std::chrono::milliseconds;

    processes::RequestHistory requests;
    /// The servers that any worker has connected to.
    std::set<std::string> servers;
    /// The addresses of those that redeliver does not stand in front of.
    std::set<std::string> other_servers;
    /// The streams, topics and queues that workers read, and whether each is in the tested broker.
    std::map<std::string, bool> inputs;
    /// Those that have held a message, and the places where messages were first put.
    std::set<std::string> reached;
    std::set<std::string> sources;
    /// Places where only the name said that a message may stay.
    std::set<std::string> taken_for_dead_letters;
    /// Places that were not chosen for effects because of their name, and showed a violation.
    std::set<processes::EffectPlace> disputed_effects;

    // From trials without faults.
    bool has_baseline = false;
    /// The longest time for which a worker held a message, not counting waits for its turn.
    Milliseconds hold{0};
    /// The longest time before a step, such as the interval of a poll.
    Milliseconds gap{0};
    /// The longest time from the last step to an effect.
    Milliseconds lateness{0};
    Milliseconds slowest_request{0};
    /// Names of steps that fetch a message, that settle one, and that come very often.
    std::set<std::string> fetches;
    std::set<std::string> settles;
    std::set<std::string> frequent;
    /// The `Location::pattern` of each place in which a finished message stays.
    std::set<std::string> resting;
    /// Those in which it does not expire.
    std::set<std::string> lasting_records;
    /// No key can be seen in the queue or in the effects, so every trial has a single message.
    bool needs_single_messages = false;
    /// The same, for the queue alone.
    bool has_hidden_keys = false;

    /// The idle thresholds of the workers' claims.
    std::optional<Milliseconds> longest_threshold;
    std::optional<Milliseconds> shortest_threshold;
    bool has_claims = false;

    /// With consumer groups: the longest time from the work to its commit, without faults.
    Milliseconds commit_delay{0};
    /// How long messages wait in each topic that a worker has forwarded them to.
    std::map<std::string, Milliseconds> retry_delays;
    /// A producer has sent a message more than once.
    bool has_resent = false;

    /// With a broker that pushes: the first request that a worker sends it after a delivery, if
    /// that has no reply. Such a worker can be killed within that write.
    std::optional<std::string> first_write;
    bool is_arming_unsafe = false;

    /// Whether idle workers wait in a blocking read.
    bool blocks = false;
    /// Whether a worker that does not ask for messages has taken a probe.
    bool has_standby = false;
    /// A longer step of the clock has made a worker's timeouts fire, and the worker did not survive
    /// that. `step_limits` counts how often the limit was lowered.
    std::optional<Milliseconds> longest_step;
    std::uint32_t step_limits = 0;

    std::shared_ptr<RecoveryHistory> recoveries = std::make_shared<RecoveryHistory>();

    /// Long waits that came to nothing once. Later trials keep them short.
    std::set<std::string> futile_waits;
    bool was_restarted = false;
    /// The servers whose outage has made a worker exit.
    std::set<std::string> fatal_outages;
};

/// A worker waits for messages on a server that was not taken for the broker.
struct OtherBrokerFound : std::exception {
    explicit OtherBrokerFound(std::string_view server) : name(server) {}
    /// As `Protocol::name` gives it.
    std::string name;
};

/// Everything that outlives a trial.
struct TrialContext {
    const processes::Setup& setup;
    processes::MessageTemplate& message;
    std::optional<processes::MessageTemplate>& poison;
    model::Broker& broker;
    /// The broker again if it has consumer groups, and otherwise null.
    model::GroupBroker* groups;
    /// Including the broker.
    const std::vector<model::Protocol*>& protocols;
    Gate& gate;
    WorkerPool& pool;
    EffectCounter& effects;
    MessageNumbers& numbers;
    Observations& seen;
    /// Called all the time, with what the trial is waiting for. It may throw.
    const std::function<void(std::string_view waiting_for)>& attend;
};

}  // namespace redeliver::bridge
