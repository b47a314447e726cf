#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tester/campaign/confirming/campaign.h"

namespace redeliver::tester {

/// Confirms findings: a violation must happen again with fresh processes.
class Findings {
public:
    /// All must outlive this object.
    Findings(const RunTrial& run, const CampaignPlan& plan, const CampaignResult& result)
        : run_(run), plan_(plan), result_(result) {}

    /// Repeats the finding's trial with fresh processes, and counts the results in the finding.
    void repeat(Finding& finding, std::uint32_t tries);
    /// Replaces the finding by the one that shows its promise breaking with the fewest faults,
    /// messages and workers. It stays as it is if none of those can be confirmed.
    void simplify(const std::vector<Tried>& tried, Finding& finding, std::uint32_t tries);
    /// The same with only the repeats that have run. Returns whether any of them confirms it.
    bool recall(const std::vector<Tried>& tried, Finding& finding) const;
    /// The repeat with which `simplify` begins, unless that has run or others must come first.
    std::optional<TrialPlan> next_repeat(const std::vector<Tried>& tried, Promise promise) const;
    /// Runs a trial. If its damage is like that of an accepted finding, and does not come back in a
    /// few repeats, then its fault is not the cause. This returns one of those repeats then.
    Record run_past_chance(const TrialPlan& trial) const;
    /// The violations of a trial, each with its site and its damage.
    std::vector<Breach> located(const TrialPlan& trial, const Record& record) const;
    bool has_repeated(const TrialPlan& trial) const;
    bool has_confirmed_any() const { return has_confirmed_any_; }

    /// How many of the trials that broke a promise get all repeats. Others get only one.
    static constexpr std::uint32_t most_culprits = 3;

private:
    /// Returns whether this repeat is the first to confirm the finding.
    bool count(Finding& finding, const Record& repeat) const;
    TrialPlan shrunk(const TrialPlan& trial, Promise promise) const;
    TrialPlan thinned(const TrialPlan& trial, const Breach& breach) const;
    std::vector<Breach> breaches_in(const TrialPlan& trial, const Record& record) const;

    const RunTrial& run_;
    const CampaignPlan& plan_;
    const CampaignResult& result_;
    /// Those of an application, where each costs a start. One serves all promises that it breaks.
    std::vector<std::pair<TrialPlan, Record>> repeats_;
    bool has_confirmed_any_ = false;
};

}  // namespace redeliver::tester
