#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tester/durations.h"
#include "tester/evidence/call_ids.h"
#include "tester/evidence/messages/message_tracker.h"
#include "tester/trial/decide/jump_check.h"

namespace redeliver::tester {

/// What the trials without faults have measured. Four members can still grow after a fault, because
/// only recovery may show them: `lateness`, `has_claims` and the two thresholds.
struct Calibration {
    CallIds call_ids;
    bool has_baseline = false;
    /// The longest time for which a worker held a message, not counting waits for its turn.
    Milliseconds hold{0};
    /// The longest time before a step, such as the interval of a poll.
    Milliseconds gap{0};
    /// The longest time from the last step to an effect.
    Milliseconds lateness{0};
    Milliseconds slowest_request{0};
    /// Only for a single worker. See `middle_of_wait_in`.
    Milliseconds middle_of_wait{0};
    /// With consumer groups: the longest time from the work to its commit.
    Milliseconds commit_delay{0};

    /// Names of steps that fetch a message, that settle one, and that come very often.
    std::set<std::string> fetches = {};
    std::set<std::string> settles = {};
    std::set<std::string> frequent = {};
    /// See `RoutineRounds`.
    std::set<std::string> endless_steps = {};
    /// The `Location::pattern` of each place where messages are first put, and of each place in
    /// which a finished message stays.
    std::set<std::string> sources = {};
    std::set<std::string> resting = {};
    /// The same for every place that a message passes without a fault.
    std::set<std::string> visited = {};
    /// The same without the poison message, and the steps of the other messages.
    std::set<std::string> healthy_places = {};
    std::set<std::string> healthy_steps = {};
    /// The resting places in which it does not expire.
    std::set<std::string> lasting_records = {};
    /// No key can be seen in the queue or in the effects, so every trial has a single message.
    bool needs_single_messages = false;
    /// The same, for the queue alone.
    bool has_hidden_keys = false;
    /// Whether idle workers wait in a blocking read.
    bool blocks = false;
    /// Whether time passes at once while they sleep.
    bool has_free_sleep = false;

    /// The idle thresholds of the workers' claims.
    std::optional<Milliseconds> longest_threshold = {};
    std::optional<Milliseconds> shortest_threshold = {};
    bool has_claims = false;

    /// For each service of a broker that pushes: the first request that it sends there after a
    /// delivery, or an empty name if that has a reply. A worker can be killed within that write.
    std::map<std::string, std::string> first_writes = {};

    /// How long work may take where no request shows it.
    Milliseconds work_time() const;
    /// Whether a message that is here still needs a worker.
    bool is_unfinished(const Location& location) const;
    bool is_named_for_failures(const Location& location) const {
        return is_for_failures(location.place, sources);
    }
};

/// What trials have learnt that saves later ones time. It is all that makes the course of a trial
/// depend on the trials with faults before it.
struct Shortcuts {
    /// Long waits that came to nothing once. Later trials keep them short.
    std::set<std::string> futile_waits = {};
    /// For each situation of a message: how long trials have waited before a worker recovered it.
    /// Later trials pass that time in longer jumps.
    std::map<std::string, Milliseconds> quiet_before_recovery = {};
    bool ignores_sigterm = false;
    /// A worker that does not ask for messages has taken a probe.
    bool has_standby = false;
    /// A longer jump has made a worker's timeouts fire, and the worker did not survive that.
    /// `jump_limits` counts how often the limit was lowered.
    std::optional<Milliseconds> longest_jump = {};
    std::uint32_t jump_limits = 0;
    JumpCheck jump_check = {};
    /// The names of polls that a jump has waited for in vain, such as a wait for a leader's lock.
    std::set<std::string> waits_in_server = {};
    /// A worker did not begin with its service's first write, and was killed at another one.
    bool is_arming_unsafe = false;
};

}  // namespace redeliver::tester
