#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tester/campaign/campaign.h"

namespace redeliver::tester {

TrialPlan plan_of(const Tried& tried);

/// Confirms findings: a violation must happen again with fresh processes.
class Findings {
public:
    /// Both must outlive this object.
    Findings(const RunTrial& run, const CampaignPlan& plan) : run_(run), plan_(plan) {}

    /// Repeats the finding's trial with fresh processes, and counts the results in the finding.
    void repeat(Finding& finding, std::uint32_t tries) const;
    /// Replaces the finding by the one that shows its promise breaking with the fewest faults,
    /// messages and workers. It stays as it is if none of those can be confirmed.
    void simplify(const std::vector<Tried>& tried, Finding& finding, std::uint32_t tries) const;

    /// How many of the trials that broke a promise are repeated before giving up.
    static constexpr std::uint32_t most_culprits = 3;

private:
    TrialPlan shrunk(const TrialPlan& trial, Promise promise) const;
    TrialPlan thinned(const TrialPlan& trial, const Breach& breach) const;
    std::vector<Breach> breaches_in(const TrialPlan& trial, const Record& record) const;

    const RunTrial& run_;
    const CampaignPlan& plan_;
};

}  // namespace redeliver::tester
