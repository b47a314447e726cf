#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "tester/campaign/result/run_result.h"
#include "tester/verdict/evidence.h"

namespace redeliver::tester {

/// All that is needed to judge a run again, and to write its reports.
struct StoredRun {
    Setup setup = {};
    std::vector<std::string> command = {};
    /// The command line.
    std::string typed = {};
    /// The files that a review reads again: that of --accept, and a worker file for its `ignore`.
    std::optional<std::string> accept_file = {};
    std::optional<std::string> ignore_file = {};
    std::optional<Shard> shard = {};

    /// Without its functions and what is accepted.
    CampaignPlan plan = {};
    std::string faults_left_out = {};
    bool claims_too_early = false;
    bool limits_long_outages = false;

    std::string broker = {};
    std::vector<EffectPlace> effect_places = {};
    Usage usage = {};
    /// Without anything that follows from the verdicts.
    Summary summary = {};
    std::vector<Sources> sources = {};

    std::shared_ptr<const Evidence> evidence = {};
    /// The trials that the campaign got. Jobs may have run others ahead, or twice.
    std::vector<TrialId> campaign = {};

    /// What the records point to, if they were read from a file.
    std::vector<std::shared_ptr<const void>> storage = {};
};

}  // namespace redeliver::tester
