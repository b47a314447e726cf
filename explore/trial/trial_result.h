#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/story_names.h"
#include "properties/checking/property.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"
#include "sim/names.h"
#include "sim/schedule.h"
#include "sim/scheduler.h"

/// The result types of a trial. They have their own header so that reports need not include the
/// runner.
namespace redeliver::explore {

/// The result of one trial.
struct TrialResult : Judged {
    std::uint64_t fingerprint = 0;
    std::uint64_t behaviour = 0;
    sim::Ending ending = sim::Ending::settled;
    sim::Instant end{};
    sim::Instant repair_time{};
    std::uint32_t faults_cut_short = 0;
    std::uint64_t events = 0;
    std::uint32_t steps = 0;
    /// For a plan with a schedule: the scheduling choices that differed from the default order. A
    /// schedule made of them reproduces the trial. `scheduled_steps` counts the steps that could be
    /// reordered.
    std::vector<sim::Pick> picks;
    std::uint32_t scheduled_steps = 0;
    /// Only filled at Level::branchings. Those from the plan's last pick on have a state digest.
    std::vector<sim::Scheduler::Branching> branchings;
    std::vector<std::uint32_t> inert_faults;  ///< Positions in the plan of faults that never fired.
    /// Positions in the plan of faults that fired and changed the state.
    std::vector<std::uint32_t> effective_faults;
    std::vector<std::uint32_t> step_hashes;  ///< See Case. Empty below Level::everything.
    std::vector<std::uint32_t> checkpoints;
    std::unique_ptr<Recording> recording;  ///< Null below Level::everything.

    TrialResult();
    TrialResult(TrialResult&& other) noexcept;
    TrialResult& operator=(TrialResult&& other) noexcept;
    ~TrialResult();
};

/// Where a replayed trial first differs from its recorded case.
struct Divergence {
    sim::StepNumber first = sim::no_step;  ///< The first step that is not known to match.
    bool is_exact = true;                  ///< If false, the difference may come after `first`.
};

}  // namespace redeliver::explore
