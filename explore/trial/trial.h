#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "explore/trial/state_snapshot.h"
#include "explore/trial/trial_result.h"
#include "scenarios/story/case.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"
#include "sim/happenings.h"
#include "sim/names.h"
#include "sim/world.h"

namespace redeliver::scenarios {

/// How much of a trial is kept. The fingerprint is the same at every level.
enum class Level : std::uint8_t {
    fingerprint,  ///< nothing but the hashes: no promise is judged
    outcomes,     ///< and what became of the messages
    verdicts,     ///< promises and rare paths; totals and outcomes may be missing
    ledger,       ///< promises, totals and rare paths
    everything,   ///< the steps as well, with the texts to read them
    branchings    ///< and a digest of the state at each branching point of a schedule
};

/// Where a trial leaves its plan and its seed: after a step it goes on without what is left of the
/// faults, and with what this seed draws.
struct Branch {
    sim::StepNumber after = sim::no_step;
    std::uint64_t seed = 1;
};

/// How far a trial is.
struct Whereabouts {
    std::uint64_t submitted = 0;  ///< Messages, of so many.
    std::uint64_t messages = 0;
    sim::Instant at{};
};

/// Whoever is told how far a trial is throws this to end it there. Nothing comes of that trial.
struct Interrupted : std::exception {
    const char* what() const noexcept override { return "interrupted"; }
};

/// Called as a trial begins, and then about every tenth of a second of this machine.
using Attendant = std::function<void(const Whereabouts&)>;

/// Lets a world run until its referee or its budget ends the trial.
sim::Ending run_to_end(sim::World& world, const Referee& referee, const Plan& plan,
                       const Attendant& attendant);
/// What the world itself knows of a trial that has ended.
void note_end(TrialResult& result, sim::World& world, sim::Ending ending);

/// Runs trials one after the other in one thread, and keeps between them what is costly to make:
/// stacks, tables, folds.
class TrialRunner {
public:
    TrialRunner();
    ~TrialRunner();
    TrialRunner(TrialRunner&&) noexcept;

    /// From now on, trials of `run` end inconclusively after so many events. See CappedTrials.
    void cap(std::uint64_t events);

    /// Of all trials so far.
    std::uint64_t events() const;

    /// From now on somebody is told how far the trials of `run` are, and may end them.
    void attend(Attendant attendant);

    /// Throws sim::PlanError for a fault that names what the scenario does not have.
    TrialResult run(const Scenario& scenario, const Plan& plan, std::uint64_t seed, Level level);

    /// As `run`; the meter sees the steps that it asks for.
    TrialResult run_measured(properties::StrainMeter& meter, const Scenario& scenario,
                             const Plan& plan, std::uint64_t seed, Level level);

    /// As `run`, but it takes another future after a step; as `run` if it has no such step.
    TrialResult run_branch(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                           const Branch& branch, Level level);

    /// The tables around a step; nothing when the trial has no such step.
    std::optional<StateChange> state_at(const Scenario& scenario, const Plan& plan,
                                        std::uint64_t seed, sim::StepNumber step);

    /// Shows the tables of a trial from step `first` to step `last`: once as they were before the
    /// servers' last doing up to `first`, then after each step with which one of them may have
    /// changed something; that last doing comes first.
    /// Shows no more once the visitor has said false.
    void visit_states(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                      sim::StepNumber first, sim::StepNumber last, const StateVisitor& visit);
    /// Does the same whenever it is called; refers to the runner and to the trial.
    States states_of(const Scenario& scenario, const Plan& plan, std::uint64_t seed);

    /// As `run`, for a deployment that the caller has made on these stacks.
    TrialResult run(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                    Level level);
    sim::StackPool& stacks();

    /// The operations of a trial without faults.
    AddressBook address_book(const Scenario& scenario, std::uint64_t seed);

private:
    struct Kept;
    /// Shows every step to `sink` and judges nothing.
    void watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
               sim::StepSink& sink);
    /// The last step before whatever the servers did last up to `step`; nothing beyond the end.
    std::optional<sim::StepNumber> before_change(const Scenario& scenario, const Plan& plan,
                                                 std::uint64_t seed, sim::StepNumber step);

    std::unique_ptr<Kept> kept_;
};

/// While it lives, trials of a runner end inconclusively after so many events: for whoever tries
/// variations of a system, some of which never come to rest.
class CappedTrials {
public:
    CappedTrials(TrialRunner& runner, std::uint64_t events) : runner_(runner) {
        runner_.cap(events);
    }
    ~CappedTrials() { runner_.cap(sim::World::Budget{}.events); }
    CappedTrials(const CappedTrials&) = delete;
    CappedTrials& operator=(const CappedTrials&) = delete;

private:
    TrialRunner& runner_;
};

/// The case of a trial: what a file needs to replay it.
Case make_case(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
               const TrialResult& result);

/// Nothing if it came to the same.
std::optional<Divergence> compare(const Case& recorded, const TrialResult& replayed);

}  // namespace redeliver::scenarios
