#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "properties/checking/property.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"
#include "sim/names.h"
#include "sim/schedule.h"
#include "sim/scheduler.h"

/// What is known of a trial once it has run. Whoever tells of trials needs no more than this.
namespace redeliver::scenarios {

/// What a trial came to.
struct TrialResult : Judged {
    std::uint64_t fingerprint = 0;
    std::uint64_t behaviour = 0;
    sim::Ending ending = sim::Ending::settled;
    sim::Instant end{};
    sim::Instant repair_time{};
    std::uint32_t faults_cut_short = 0;
    std::uint64_t events = 0;
    std::uint32_t steps = 0;
    /// What was not taken in the default order, for a plan with a schedule: a schedule of these
    /// does the same. Then how many steps there were that could be exchanged.
    std::vector<sim::Pick> picks;
    std::uint32_t scheduled_steps = 0;
    /// Level branchings only; with states from the last pick of the plan on.
    std::vector<sim::Scheduler::Branching> branchings;
    std::vector<std::uint32_t> inert_faults;  ///< Positions in the plan of faults that never fired.
    /// Of those that fired and because of which the state was otherwise.
    std::vector<std::uint32_t> effective_faults;
    std::vector<std::uint32_t> step_hashes;  ///< As in Case; level everything only.
    std::vector<std::uint32_t> checkpoints;
    std::unique_ptr<Recording> recording;  ///< Level everything only.

    TrialResult();
    TrialResult(TrialResult&& other) noexcept;
    TrialResult& operator=(TrialResult&& other) noexcept;
    ~TrialResult();
};

/// Where a replayed trial first differs from what a case recorded; nothing if it does not.
struct Divergence {
    sim::StepNumber first = sim::no_step;  ///< The step, or the last step known to agree plus one.
    bool is_exact = true;                  ///< False when only a checkpoint disagreed.
};

}  // namespace redeliver::scenarios
