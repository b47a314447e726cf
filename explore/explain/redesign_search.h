#pragma once

#include <cstdint>
#include <vector>

#include "explore/explain/prover.h"

namespace redeliver::scenarios {

struct Redesigned {
    std::vector<Variation> changes;  ///< All that the prover has accepted, the simplest first.
    std::uint64_t tried = 0;
};

/// Tries the named repairs of the story's system. If one removes the violation but its proof finds
/// another, it is combined with the repairs for that, up to three in all.
Redesigned search_redesigns(Prover& prover, const Scenario& story, const Counterexample& violation,
                            Rejections& rejections);

/// A story can break its promise in two ways. This adds the first of `others` that makes a fix of
/// a value that only helps. `rest` is the violation that the value leaves.
std::optional<Variation> complete_fix(Prover& prover, const Scenario& story, const Variation& value,
                                      const Counterexample& rest,
                                      const std::vector<std::string>& others);

}  // namespace redeliver::scenarios
