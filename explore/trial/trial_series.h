#pragma once

#include <cstdint>
#include <list>
#include <optional>

#include "explore/trial/trial.h"
#include "sim/arena.h"
#include "sim/checkpoint.h"

namespace redeliver::scenarios {

/// Many trials of one story in one thread, each with the result that TrialRunner gives, and without
/// doing twice what they have in common.
///
/// Their world is built once, in an arena, and put back for each of them. Trials whose plans differ
/// in the last fault alone go on from a checkpoint shortly before it. Where there is no arena, and
/// for what does not fit one, it is a TrialRunner.
class TrialSeries {
public:
    /// The scenario must outlive it.
    TrialSeries(const Scenario& scenario, Attendant attendant);

    /// Throws as TrialRunner::run does.
    TrialResult run(const Plan& plan, std::uint64_t seed, Level level);

    /// Of all trials so far, those that a checkpoint stood for.
    std::uint64_t events_saved() const { return events_saved_; }

private:
    /// What trials have in common that differ in their last fault.
    struct Prefix {
        Plan plan;  // Of the first of them; the checkpoint points into it.
        std::uint64_t seed = 0;
        std::uint64_t reached = 0;  // Events before the last fault of the latest.
        std::optional<sim::Checkpoint> checkpoint = {};
    };

    void prepare();
    /// Says so on stderr, once in a program.
    void give_up_arena(const std::exception& error);
    /// Nothing when it has to be run without the arena.
    std::optional<TrialResult> run_in_arena(const Plan& plan, std::uint64_t seed, Level level);
    /// Null when no other trial is likely to begin as this one does.
    Prefix* prefix_of(const Plan& plan, std::uint64_t seed);
    void begin(const Plan& plan, std::uint64_t seed);
    /// Up to the operation that the fault waits for; the ending if it never came.
    std::optional<sim::Ending> run_up_to(const sim::Fault& last, Prefix& prefix);

    const Scenario& scenario_;
    Attendant attendant_;
    TrialRunner plain_;
    sim::Arena arena_;
    sim::StackPool stacks_;
    PreparedTrial* trial_ = nullptr;  // In the arena; null where that is not used.
    sim::Checkpoint prepared_;
    std::list<Prefix> prefixes_;  // The latest first.
    std::optional<std::uint64_t> last_seed_;
    std::uint64_t trials_ = 0;
    std::uint64_t events_saved_ = 0;
};

}  // namespace redeliver::scenarios
