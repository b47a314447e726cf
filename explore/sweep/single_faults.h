#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "explore/search/variants.h"
#include "explore/sweep/side_by_side.h"
#include "explore/sweep/wish.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// What every single fault did to the conditions that forbid something, and every crash to the
/// promises that the story lists.
struct SingleFaults {
    std::uint64_t tried = 0;
    std::uint64_t broke = 0;
    std::vector<FaultVariant> by = {};  ///< The kinds that did.
    /// With these the story is small enough for every fault at every step.
    std::vector<std::string> settings = {};
    /// The first of those promises that a crash violates. It does not count in `broke`.
    std::optional<std::string> broken_promise = {};
};

/// Every kind of fault that can happen to a story, but those that are left out.
std::vector<FaultVariant> variants_without(const Scenario& story,
                                           const std::vector<FaultVariant>& left_out);

/// Tries these kinds of fault at every step of a few messages of a story. Throws Interrupted.
SingleFaults try_single_faults(const Scenario& story, const std::vector<Wish>& wishes,
                               const std::vector<FaultVariant>& variants,
                               const Workforce& workforce);

}  // namespace redeliver::scenarios
