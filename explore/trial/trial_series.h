#pragma once

#include <cstdint>
#include <list>
#include <optional>

#include "explore/trial/trial.h"
#include "sim/arena.h"
#include "sim/checkpoint.h"

namespace redeliver::explore {

/// Runs many trials of one story in one thread. The results equal those of TrialRunner, but work
/// that the trials have in common is done only once.
/// The simulated world is built once in an arena (a memory region that can be saved as a whole),
/// and restored for each trial. Trials whose plans differ only in the last fault resume from a
/// checkpoint shortly before that fault. If no arena is available or a trial does not fit in it, a
/// plain TrialRunner runs the trial.
class TrialSeries {
public:
    /// `scenario` must outlive this object.
    TrialSeries(const Scenario& scenario, Attendant attendant);

    /// Throws as TrialRunner::run does.
    TrialResult run(const Plan& plan, std::uint64_t seed, Level level);

    /// The total number of events that were skipped by resuming from checkpoints.
    std::uint64_t events_saved() const { return events_saved_; }

private:
    /// The common beginning of trials that differ only in their last fault.
    struct Prefix {
        Plan plan;  // The plan of the first such trial. The checkpoint points into it.
        std::uint64_t seed = 0;
        std::uint64_t reached = 0;  // Events that the latest trial ran before its last fault.
        std::optional<sim::Checkpoint> checkpoint = {};
    };

    void prepare();
    /// Stops using the arena. Prints a note to stderr, at most once per process.
    void give_up_arena(const std::exception& error);
    /// Returns nothing if the trial has to be run without the arena.
    std::optional<TrialResult> run_in_arena(const Plan& plan, std::uint64_t seed, Level level);
    /// Finds or adds the trial's Prefix. Returns null if no other trial is likely to share it.
    Prefix* prefix_of(const Plan& plan, std::uint64_t seed);
    void begin(const Plan& plan, std::uint64_t seed);
    /// Runs the trial up to the operation that triggers the fault `last`. Returns the ending if the
    /// trial ends before that operation.
    std::optional<sim::Ending> run_up_to(const sim::Fault& last, Prefix& prefix);

    const Scenario& scenario_;
    Attendant attendant_;
    TrialRunner plain_;
    sim::Arena arena_;
    sim::StackPool stacks_;
    PreparedTrial* trial_ = nullptr;  // Lives in the arena. Null if the arena is not in use.
    sim::Checkpoint prepared_;
    std::list<Prefix> prefixes_;  // The most recently used first.
    std::optional<std::uint64_t> last_seed_;
    std::uint64_t trials_ = 0;
    std::uint64_t events_saved_ = 0;
};

}  // namespace redeliver::explore
