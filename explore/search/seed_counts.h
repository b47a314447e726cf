#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "explore/search/behaviours.h"
#include "explore/search/campaign.h"

namespace redeliver::scenarios {

/// What some seeds of a story came to. These add up to the same in any order.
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
    std::uint64_t faults_cut_short = 0;  ///< By `faults.until`.
    /// For each fault that the story pins, the seeds in which it fired.
    std::vector<std::uint64_t> pinned_struck;
    /// For each kind under `faults.random`, in the order of that map, the faults that fired.
    std::vector<std::uint64_t> random_fired;
    std::optional<std::uint64_t> wrong_total_seed;
    std::optional<std::uint64_t> inconclusive_seed;
    /// For each promise, the first seeds that violate it.
    std::vector<std::vector<std::uint64_t>> violating;

    explicit SeedCounts(const Scenario& scenario);

    void count(const Scenario& scenario, const DrawnPlan& drawn, const TrialResult& result,
               std::uint64_t seed);
    void add(const SeedCounts& others);
    /// Writes all counts, or reads them. Only new, empty counts may be read.
    void pass(JournalEntry& entry);
};

/// Runs the seeds, in blocks of 64. An interruption leaves the counts of those that are done.
SeedCounts run_seeds(const Scenario& story, const CampaignOptions& options);

/// The first total of a trial that is not what the story expects.
std::optional<SurpriseReport> wrong_total(const Scenario& scenario, const TrialResult& result,
                                          std::uint64_t seed);

}  // namespace redeliver::scenarios
