#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "explore/search/strategy.h"
#include "explore/trial/site.h"

namespace redeliver::explore {

/// One fault: a variant at a point of a site.
struct Single {
    std::uint32_t site = 0;  ///< Index.
    sim::Point point = sim::Point::before_send;
    FaultVariant variant = FaultVariant::crash;
    /// For a failover that cuts the replica's log at a chosen write. See cuts_at.
    std::optional<Duration> lag = {};
    /// The user of the site's message does not try again after this fault. See give_ups_at.
    bool user_gives_up = false;
};

/// The faults of a single. There are two only if the user gives up.
sim::FaultPlan faults_of(const Single& single, const Site& site, const Scenario& scenario,
                         const Recording& texts);

/// Every single fault of these kinds at these sites, in the order of the sites, then of the
/// points, then of the variants.
std::vector<Single> singles_at(const std::vector<Site>& sites,
                               const std::vector<FaultVariant>& variants);

/// `singles_at`, followed by the faults of explore/search/assumptions.h.
std::vector<Single> all_singles_at(const std::vector<Site>& sites,
                                   const std::vector<FaultVariant>& variants,
                                   const Scenario& scenario, const Recording& recording);

/// One trial without any fault of a scenario whose own faults were taken away, pinned and drawn.
///
/// The scenario it leaves behind heals so late that a fault at the last of its steps lasts as long
/// as it should.
class BaseTrial {
public:
    BaseTrial(const Scenario& scenario, std::uint64_t seed);
    BaseTrial(const Scenario& scenario, std::uint64_t seed, std::vector<Message> messages);

    const Scenario& scenario() const { return calm_; }
    const std::vector<Message>& messages() const { return messages_; }
    const TrialResult& result() const { return result_; }
    const Recording& recording() const { return *result_.recording; }
    std::uint64_t seed() const { return seed_; }
    sim::Fault fault(const Site& site, const Single& single) const;

private:
    Scenario calm_;
    std::uint64_t seed_;
    std::vector<Message> messages_;
    TrialResult result_;
};

struct EnumerationOptions {
    std::uint32_t faults = 1;            ///< 1 or 2: singles, or singles and then pairs.
    std::uint64_t seed = 1;              ///< Of the workload and of everything that is drawn.
    std::vector<FaultVariant> variants;  ///< None is all.
    /// Of those, the ones that are tried in pairs. None is all.
    std::vector<FaultVariant> paired = {};
    /// Whether pairs that cannot show anything new are left out.
    enum class Pruning : std::uint8_t { on, off } pruning = Pruning::on;
    /// If the story fails without a fault, that trial is the only attempt.
    bool stops_at_broken_baseline = false;
};

/// Every fault at every step, by itself: complete when it ends. With two faults, the second then
/// ranges over the steps that follow the first in the trial with the first. If the story's load
/// does not challenge a promise, the single faults are also tried on one that does.
std::unique_ptr<Strategy> enumerate(const Scenario& scenario, const EnumerationOptions& options);

}  // namespace redeliver::explore
