#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "explore/search/campaign.h"
#include "explore/search/strategy.h"

namespace redeliver::explore {

struct ExplorationOptions {
    /// Ends after so many attempts, or when the strategy has no more.
    std::optional<std::uint64_t> trials = {};
    /// Starts no trial but the first after so many seconds of this machine. It excludes a journal.
    std::optional<std::uint64_t> seconds = {};
    std::uint32_t jobs = 1;
    /// Called now and then, from the calling thread.
    std::function<void(std::uint64_t done)> progress = {};
    /// Told of every trial, from the thread that runs it. When it throws Interrupted, the
    /// exploration ends with the batches that are done.
    Attendant attend = {};
    /// Says which batches are done and which to run. Without one, all are run.
    Journal* journal = nullptr;
};

/// An attempt worth keeping, with its number, counted from 1.
struct Finding {
    std::uint64_t attempt = 0;
    std::uint64_t seed = 1;
    Plan plan;
    std::uint8_t rank = 0;  ///< See example_rank.
};

/// What all attempts did to one promise.
struct ExploredPromise {
    std::string_view name;
    Expected expected = Expected::nothing;
    std::uint64_t held = 0;
    std::uint64_t violated = 0;
    std::uint64_t vacuous = 0;
    std::uint64_t inconclusive = 0;
    std::uint64_t excused = 0;  ///< Breaches, not attempts.
    std::optional<Finding> first;
    /// The violation that is easiest to understand. It is there if `first` is.
    std::optional<Finding> example = {};
    std::uint64_t tested = 0;  ///< Attempts that count as a test. See Verdict::is_a_test.
};

/// What came of one kind of fault at one point of a kind of operation.
struct Tally {
    std::uint64_t tried = 0;
    std::uint64_t struck = 0;   ///< It fired.
    std::uint64_t changed = 0;  ///< The behaviour differs from that without faults.
    std::uint64_t broke = 0;    ///< Some promise of the story that was to hold was violated.
};

/// What came of one kind of fault, drawn at one phase.
struct Hits {
    std::uint64_t drawn = 0;
    std::uint64_t struck = 0;
    std::uint64_t effective = 0;  ///< The state was otherwise because of it.
};

struct Exploration {
    std::uint64_t tried = 0;
    /// Attempts that ended in a step or time cap.
    std::uint64_t inconclusive = 0;
    /// The sum modulo 2^64 of hash(number, fingerprint), whatever the jobs.
    std::uint64_t fingerprint = 0;
    /// Attempts whose behaviour no earlier one had shown, in ascending order.
    std::vector<std::uint64_t> new_behaviours;
    /// How many behaviours each of these stands for: 1, unless they are a sample (see Behaviours).
    std::uint64_t behaviour_weight = 1;
    std::vector<ExploredPromise> promises;  ///< In the order of properties::promises().
    std::vector<ReachedPath> reached;       ///< Number of attempts that reached each rare path.
    Coverage coverage;
    std::map<Tried, Tally> tallies;
    std::vector<std::string> operations;  ///< What they are called, by number.
    /// Of every kind and phase that the strategy can draw.
    std::map<std::pair<FaultKind, Phase>, Hits> hits;
    Scope scope;
    double seconds = 0;  ///< Of this machine, for display only.

    std::uint64_t distinct_behaviours() const { return new_behaviours.size() * behaviour_weight; }
    /// New behaviours among the last tenth of the attempts.
    std::uint64_t new_of_late() const;
};

/// Attempts between two lessons.
inline constexpr std::size_t attempts_per_batch = 256;

/// The promises that broke, in the order in which to explain them: those that should hold, those
/// that should break, and the others. In each group, the author's own come before those that the
/// system adds, and then those with the better example.
std::vector<const ExploredPromise*> broken_promises(const Scenario& story,
                                                    const Exploration& result);

/// Runs what a strategy wants until it has no more or the budget is spent.
Exploration explore(const Scenario& story, Strategy& strategy, const ExplorationOptions& options);

}  // namespace redeliver::explore
