#pragma once

#include <cstdint>
#include <vector>

#include "explore/explain/prover.h"

namespace redeliver::explore {

struct Redesigned {
    std::vector<Variation> changes;  ///< The changes to suggest, in order of preference.
    std::uint64_t tried = 0;
};

/// Tries the repairs (Redesign) that the story's system offers. If a repair removes the violation
/// but its proof finds another one, it is combined with the repairs for that one, up to three
/// repairs in all.
Redesigned search_redesigns(Prover& prover, const Scenario& story, const Counterexample& violation,
                            Rejections& rejections);

/// Completes a partial fix, for a story that breaks its promise in two ways. `rest` is the
/// violation that `value` leaves. Returns `value` combined with the first of `others` that makes it
/// a fix, or with a later value of that setting which executes poison messages less often.
std::optional<Variation> complete_fix(Prover& prover, const Scenario& story, const Variation& value,
                                      const Counterexample& rest,
                                      const std::vector<std::string>& others);

}  // namespace redeliver::explore
