#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/promise.h"
#include "tester/verdict/limits.h"

namespace redeliver::tester {

/// What a run has shown about one of the four promises. Of several states, the last one counts.
struct PromiseRow {
    enum class Subject : std::uint8_t { none_lost, none_twice, poison, order };
    enum class State : std::uint8_t {
        not_tested,
        held,
        /// The trials showed what happens, and nobody has asked for it.
        not_required,
        /// It broke, and a named rule or the user excuses that.
        allowed,
        /// It depends on an open question, or on a violation that fits no single promise.
        undecided,
        broke
    };
    Subject subject = Subject::none_lost;
    State state = State::not_tested;
    /// How many trials have that state. It is 0 where a number would say nothing.
    std::size_t trials = 0;
    /// Where a violation would have been noticed.
    std::set<std::string> places = {};
    /// What has happened, or how to test it.
    std::set<std::string> reasons = {};
};

/// The outcome of one trial with faults.
struct Tried {
    enum class Outcome : std::uint8_t {
        as_promised,
        broken,
        known,        ///< broken in a way that --accept allows
        not_reached,  ///< a planned fault never fired
        undecided,
        question  ///< right only if the user confirms an assumption
    };
    PlannedFault fault;
    Outcome outcome = Outcome::as_promised;
    std::vector<Breach> breaches = {};
    /// Why it is undecided. If it has held, its `Record::missed_purpose`.
    std::string why = {};
    /// Further faults in the same trial.
    std::vector<PlannedFault> then = {};
    /// See `Comparison::tolerated`.
    std::set<std::string> tolerated = {};
    /// It was not run, because another trial must end in the same way.
    bool is_covered = false;
    bool has_failed_request = false;
    /// A planned retry comes only if the request fails.
    bool was_retried = false;
    /// An overlap has started a second replica, which may have done the harm by itself.
    bool has_added_replica = false;
    FaultSite site = {};
    /// The server of the last fault's step, or the one that it takes down.
    std::string server = {};
    /// What the last fault has done on that server, with `{}` for its step. Empty if it never
    /// fired.
    std::string sentence = {};
    std::set<Excuse> excused = {};
    std::set<Assumption> assumptions = {};
    std::optional<Limit> limit = {};
    /// What became of a message that failed at every attempt.
    std::optional<PromiseRow> failing_message = {};
    /// Nothing unless its effects show an order that nobody requires.
    std::optional<bool> is_overtaken = {};
    /// See `Record::has_one_group`.
    bool has_one_group = false;
    /// See `ApplicationResult::operation`.
    std::string operation = {};

    bool has_verdict() const {
        return outcome != Outcome::not_reached && outcome != Outcome::undecided;
    }
};

inline TrialPlan plan_of(const Tried& tried) { return {.fault = tried.fault, .then = tried.then}; }

}  // namespace redeliver::tester
