#pragma once

#include <vector>

#include "explore/search/enumeration.h"

/// The single faults that test what a design takes for granted: that a replica has either all of
/// the recent writes or none, and that users try again for ever. They depend on more than one
/// step, so `singles_at` does not list them.
namespace redeliver::explore {

/// Failovers just after a client has its reply, each of which cuts the replica's log before
/// another recent write. Empty unless `variants` has the failover.
std::vector<Single> cuts_at(const std::vector<Site>& sites,
                            const std::vector<FaultVariant>& variants, const Scenario& scenario,
                            const Recording& recording);

/// The faults that can fail a user's request, each with a user who then gives up. Empty unless
/// `variants` has `user_gives_up`. The request fails by a crash, a lost request, a lost reply or an
/// error. If `variants` lists some of these four faults, only those are used.
std::vector<Single> give_ups_at(const std::vector<Site>& sites,
                                const std::vector<FaultVariant>& variants);

}  // namespace redeliver::explore
