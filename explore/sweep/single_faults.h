#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "explore/search/variants.h"
#include "explore/sweep/side_by_side.h"
#include "explore/sweep/wish.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

/// The result of injecting every single fault. Each trial is checked against the promises that
/// should hold, and against conditions that forbid something, such as `lost=0`.
struct SingleFaults {
    std::uint64_t tried = 0;
    std::uint64_t broke = 0;
    std::vector<FaultVariant> by = {};  ///< The kinds of fault that broke something.
    /// The settings that made the story small enough to try every fault at every step.
    std::vector<std::string> settings = {};
    /// The first promise that broke. If `broke` is 0, it broke in a trial without faults.
    std::optional<std::string> broken_promise = {};
    bool breaks_without_fault = false;
    /// The first `--want` condition that was not met, and how to replay that trial.
    std::string missed_condition = {};
    std::vector<std::string> replay_settings = {};
    std::uint64_t replay_seed = 1;

    bool passes() const { return broke == 0 && !broken_promise; }
};

/// Whether the fault makes a server lose data that it had confirmed. Few designs keep their
/// promises then, so these faults are checked only against conditions such as `lost=0`.
bool loses_data(FaultVariant variant);

/// The fault variants that apply to the story, except those in `left_out`.
std::vector<FaultVariant> variants_without(const Scenario& story,
                                           const std::vector<FaultVariant>& left_out);

/// Tries these kinds of fault at every step of a few messages of a story. Throws Interrupted.
SingleFaults try_single_faults(const Scenario& story, const std::vector<Wish>& wishes,
                               const std::vector<FaultVariant>& variants,
                               const SweepThreads& workforce);

}  // namespace redeliver::explore
