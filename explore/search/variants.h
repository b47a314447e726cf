#pragma once

#include <span>
#include <vector>

#include "explore/trial/site.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/scenario.h"
#include "sim/fault.h"

/// Which variants of faults a search tries, and where.
namespace redeliver::scenarios {

/// Those that are tried when none is named: without leases, none that is about these.
std::vector<FaultVariant> variants_of(const Scenario& scenario);
/// Those that suit the system with some settings. To tell them runs none of its code.
std::vector<FaultVariant> variants_of(const SystemKind& system);

/// The points of an operation at which a fault can be injected.
std::span<const sim::Point> points_of(Site::What what);

/// Whether this can happen there at all, whatever comes of it.
bool applies(FaultVariant variant, const Site& site, sim::Point point);

/// The fault itself: at this site of a trial, with the lengths that the scenario asks for.
/// `texts` reads the numbers of the site.
sim::Fault fault_at(const Site& site, sim::Point point, FaultVariant variant,
                    const Scenario& scenario, const Recording& texts);

/// For how long the longest of them lasts.
Duration longest_variant(const Scenario& scenario);

}  // namespace redeliver::scenarios
