#pragma once

#include <cstdint>
#include <vector>

#include "tester/evidence/plan.h"
#include "tester/setup/shard.h"

namespace redeliver::tester {

/// Selects the faults of one shard. Each shard has its own baseline, whose steps can differ from
/// those of the others. So the choice depends only on the options and on the fault itself.
class ShardFilter {
public:
    /// Selects everything.
    ShardFilter() = default;
    /// `kinds` and `messages` are those of the whole run.
    ShardFilter(Shard shard, std::vector<Fault> kinds, std::uint32_t messages, bool is_exhaustive);

    /// Returns this shard's faults in the same order, and adds all of them to `whole_plan`.
    std::vector<PlannedFault> select(std::vector<PlannedFault> faults,
                                     std::vector<PlannedFault>& whole_plan) const;

private:
    std::uint32_t owner_of(const PlannedFault& planned) const;

    Shard shard_;
    std::vector<Fault> kinds_;
    bool keeps_kills_together_ = false;
};

}  // namespace redeliver::tester
