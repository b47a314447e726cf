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

namespace redeliver::explore {

/// How much of a trial is checked and recorded. The fingerprint is the same at every level.
enum class Level : std::uint8_t {
    fingerprint,  ///< only the hashes; no promise is checked
    outcomes,     ///< the hashes and the outcomes of the messages
    verdicts,     ///< promises and rare paths; totals and outcomes may be missing
    ledger,       ///< promises, totals and rare paths
    everything,   ///< as `ledger`, plus the steps and the names needed to print them
    branchings    ///< as `everything`, plus a state digest at each branching point of a schedule
};

/// The point at which a trial leaves its plan. After step `after`, the remaining faults are dropped
/// and random choices come from `seed`.
struct Branch {
    sim::StepNumber after = sim::no_step;
    std::uint64_t seed = 1;
};

/// The progress of a running trial.
struct Whereabouts {
    std::uint64_t submitted = 0;  ///< Messages submitted so far, out of `messages`.
    std::uint64_t messages = 0;
    sim::Instant at{};
};

/// An Attendant throws this to abort the running trial. That trial has no result.
struct Interrupted : std::exception {
    const char* what() const noexcept override { return "interrupted"; }
};

/// A progress callback. Called when a trial begins, and then every 65,536 events.
using Attendant = std::function<void(const Whereabouts&)>;

/// Runs the simulation until the referee (the checker of promises) ends the trial or the world's
/// budget runs out.
sim::Ending run_to_end(sim::World& world, const Referee& referee, const Plan& plan,
                       const Attendant& attendant);
/// Copies the world's final statistics, such as hashes, counts and fired faults, into `result`.
void note_end(TrialResult& result, sim::World& world, sim::Ending ending);

/// Runs trials one at a time in one thread. Reuses what is expensive to create, such as stacks and
/// the referees that check promises.
class TrialRunner {
public:
    TrialRunner();
    ~TrialRunner();
    TrialRunner(TrialRunner&&) noexcept;

    /// Limits later trials to `events` events; a longer one ends as inconclusive. See CappedTrials.
    void cap(std::uint64_t events);

    /// The total number of events that `run` has simulated so far.
    std::uint64_t events() const;

    /// Sets the callback that receives the progress of later trials, and may abort them.
    void attend(Attendant attendant);

    /// Throws sim::PlanError for a fault that names what the scenario does not have.
    TrialResult run(const Scenario& scenario, const Plan& plan, std::uint64_t seed, Level level);

    /// Like `run`, but also passes to `meter` the kinds of step that it observes.
    TrialResult run_measured(properties::StrainMeter& meter, const Scenario& scenario,
                             const Plan& plan, std::uint64_t seed, Level level);

    /// Like `run`, but switches to the branch's seed after its step. If the trial never reaches
    /// that step, the branch has no effect.
    TrialResult run_branch(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                           const Branch& branch, Level level);

    /// The tables before and after a step. Returns nothing if the trial has no such step.
    std::optional<StateChange> state_at(const Scenario& scenario, const Plan& plan,
                                        std::uint64_t seed, sim::StepNumber step);

    /// Passes snapshots of the tables to `visit`, until it returns false. The first snapshot is
    /// from just before the last server operation at or before step `first`. One more follows each
    /// step, up to `last`, in which a server may have changed something.
    void visit_states(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                      sim::StepNumber first, sim::StepNumber last, const StateVisitor& visit);
    /// Binds `visit_states` to one trial. The runner, `scenario` and `plan` must outlive the
    /// result.
    States states_of(const Scenario& scenario, const Plan& plan, std::uint64_t seed);

    /// Like `run` above, for a deployment that the caller has built on `stacks()`.
    TrialResult run(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                    Level level);
    sim::StackPool& stacks();

    /// Runs a baseline trial (without faults) and lists its operations as injection points.
    AddressBook address_book(const Scenario& scenario, std::uint64_t seed);

private:
    struct Kept;
    /// Runs the trial and passes every step to `sink`, without checking promises.
    void watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
               sim::StepSink& sink);
    /// The last step before the most recent server operation at or before `step`. Returns nothing
    /// if the trial has no such step.
    std::optional<sim::StepNumber> before_change(const Scenario& scenario, const Plan& plan,
                                                 std::uint64_t seed, sim::StepNumber step);

    std::unique_ptr<Kept> kept_;
};

/// A scope guard that limits a runner's trials to `events` events; longer ones end as inconclusive.
/// Use it when you try variations of a system, because some of them never settle.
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

/// Builds the Case of a trial: everything that is needed to save and replay it.
Case make_case(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
               const TrialResult& result);

/// Finds where a replay first differs from the recorded case. Returns nothing if they match.
std::optional<Divergence> compare(const Case& recorded, const TrialResult& replayed);

}  // namespace redeliver::explore
