#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tester/trial/decide/snapshot.h"

/// These rules hold knowledge of real libraries. Give each new one a row in
/// tests/tester/decide_test.cpp.
namespace redeliver::tester {

/// Serve the workers, and ask again.
struct Wait {
    /// Nothing changes sooner, unless a worker does something. Not every wait knows that.
    std::optional<Milliseconds> length = {};
};

/// Add a fact to the snapshot, and ask again.
struct Look {
    enum class Fact : std::uint8_t { backlog, effects, threads, sleep, lock, clock, jump_policy };
    Fact fact = Fact::backlog;
    /// For `threads`.
    std::size_t worker = 0;
    /// For `effects`: when they are worth counting again, and whether a new one shows how late
    /// effects can come.
    Milliseconds interval{0};
    bool measures_lateness = false;
};

struct Jump {
    enum class Kind : std::uint8_t {
        /// The workers' clocks jump with the servers'. In the others, only the servers' do.
        all_clocks,
        /// Locks and leases that outlast the horizon expire.
        past_expiry,
        /// In real time: messages become old enough to be claimed, and all readers wake up.
        past_threshold,
        /// In real time: the blocking read of one worker times out.
        to_end_of_read
    };
    Kind kind = Kind::all_clocks;
    Milliseconds length{0};
    /// It passes a timer by so much that a worker's own timeouts may fire.
    bool overshoots = false;
    /// By how much it passes the first timer.
    Milliseconds excess{0};
    /// It fires `Sleep::next_scheduled`.
    bool is_to_schedule = false;
    /// For `to_end_of_read`.
    std::size_t worker = 0;
    /// For `past_threshold`: only a new message wakes the workers.
    bool needs_nudge = false;
};

/// Publish one more message, after stopping these workers.
struct Probe {
    MessageState::Role role = MessageState::Role::probe;
    std::vector<std::size_t> stopped = {};
};

/// Go on to what the plan has next.
enum class Proceed : std::uint8_t {
    publish_postponed,
    publish_second_round,
    publish_duplicate,
    send_request,
    restart_all,
    resume,
    release_request,
    end_outage,
    continue_idle_break,
    /// Ask other trials what came of the situation of the memory's stretch.
    ask_about_recovery
};

struct End {
    enum class Kind : std::uint8_t {
        /// Nothing more will happen. `conclude` says what has become of the messages.
        settled,
        /// The start-up is over, or a worker has exited during it.
        started,
        /// The trial shows nothing, for the decision's reason.
        undecided,
        /// The same, because of a jump. Another trial will go better.
        spoilt
    };
    Kind kind = Kind::settled;
    /// The unfinished messages that workers outside consumer groups have left.
    Messages left = {};
};

struct Decision {
    std::variant<Wait, Look, Jump, Probe, Proceed, End> action = {};
    /// What the trial waits for, or why it is undecided. It may be empty.
    std::string reason = {};
    /// For the next snapshot.
    Memory memory = {};
};

/// What a trial does while no step waits for its turn. It does no I/O, and reads no clock.
Decision decide(const Snapshot& snapshot, const Calibration& calibration);

}  // namespace redeliver::tester
