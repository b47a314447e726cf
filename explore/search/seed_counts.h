#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "explore/search/behaviours.h"
#include "explore/search/campaign.h"

namespace redeliver::explore {

/// The summed results of some seeds of a story. The order of adding does not matter.
struct SeedCounts {
    std::uint64_t seeds = 0;
    std::uint64_t fingerprint = 0;
    Behaviours behaviours;
    std::vector<PromiseResult> promises;
    std::vector<ReachedPath> reached;
    Coverage coverage;
    properties::Outcomes outcomes;
    std::uint64_t faults = 0;
    std::uint64_t faults_struck = 0;
    std::uint64_t faults_cut_short = 0;  ///< Faults that `faults.until` ended early.
    /// For each pinned fault of the story, the number of seeds in which it fired.
    std::vector<std::uint64_t> pinned_struck;
    /// For each kind under `faults.random`, in the order of that map, how many faults fired.
    std::vector<std::uint64_t> random_fired;
    std::optional<std::uint64_t> wrong_total_seed;
    std::optional<std::uint64_t> inconclusive_seed;
    /// For each promise, the first seeds that violate it.
    std::vector<std::vector<std::uint64_t>> violating;

    explicit SeedCounts(const Scenario& scenario);

    void count(const Scenario& scenario, const DrawnPlan& drawn, const TrialResult& result,
               std::uint64_t seed);
    void add(const SeedCounts& others);
    /// Writes all counts to `entry`, or reads them from it. Read only into a new, empty SeedCounts.
    void pass(JournalEntry& entry);
};

/// Runs the seeds in blocks of 64. If interrupted, returns the counts so far. With a journal, only
/// whole blocks count.
SeedCounts run_seeds(const Scenario& story, const CampaignOptions& options);

/// Reports the first total of a trial that differs from what the story expects.
std::optional<SurpriseReport> wrong_total(const Scenario& scenario, const TrialResult& result,
                                          std::uint64_t seed);

}  // namespace redeliver::explore
