#pragma once

#include <span>
#include <vector>

#include "explore/trial/site.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/scenario.h"
#include "sim/fault.h"

/// Which variants of faults a search tries, and where.
namespace redeliver::explore {

/// The fault variants that a search tries by default. Variants that need a lease or a timer are
/// left out if the system has none.
std::vector<FaultVariant> variants_of(const Scenario& scenario);
/// The fault variants that the system supports, whatever a story sets. Admin commands are included
/// only if the system has `admin_targets()`. Runs none of the system's simulated code.
std::vector<FaultVariant> variants_of(const SystemKind& system);

/// The `chosen` variants, or the default ones if that is empty, without `user_gives_up`. That one
/// needs a second fault, which only an enumeration adds.
std::vector<FaultVariant> lone_variants(const Scenario& scenario, std::vector<FaultVariant> chosen);

/// The fault variants that could do something to the story, but are not among `tried`. They include
/// the admin commands, and those that `variants_of` leaves out because they take too long.
std::vector<FaultVariant> variants_left_out(const Scenario& scenario,
                                            const std::vector<FaultVariant>& tried);

/// The points of an operation at which a fault can be injected.
std::span<const sim::Point> points_of(Site::What what);

/// Whether the variant can be injected at this point of `site` (one operation of a trial), even if
/// it has no effect there.
bool applies(FaultVariant variant, const Site& site, sim::Point point);

/// Builds the fault that injects `variant` at this point of the site, with lengths taken from the
/// scenario. `texts` maps the site's numeric ids to names.
sim::Fault fault_at(const Site& site, sim::Point point, FaultVariant variant,
                    const Scenario& scenario, const Recording& texts);

/// An upper bound on the duration of a fault variant in this scenario.
Duration longest_variant(const Scenario& scenario);

}  // namespace redeliver::explore
