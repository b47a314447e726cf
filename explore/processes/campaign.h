#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "explore/processes/fault.h"
#include "explore/processes/judgement.h"
#include "explore/processes/known.h"
#include "explore/processes/record.h"

namespace redeliver::processes {

using RunTrial = std::function<Record(const TrialPlan&)>;

/// What came of one fault at one step, or of several.
struct Tried {
    enum class Outcome : std::uint8_t {
        as_promised,
        broken,
        known,        ///< broken in a way that is accepted
        not_reached,  ///< this time the step did not come
        undecided
    };
    PlannedFault fault;
    Outcome outcome = Outcome::as_promised;
    std::vector<Breach> breaches = {};
    std::string why = {};  ///< Of what is undecided.
    /// What struck besides.
    std::vector<PlannedFault> then = {};
};

/// Trials that only some ask for: with more than one fault each, or while workers start.
struct Further {
    std::size_t planned = 0;
    /// Those that could show nothing new: one of the faults breaks something alone, or strikes a
    /// message that the others have left as it was.
    std::size_t left_out = 0;
    std::vector<Tried> tried = {};
};

/// A promise that broke, with the simplest trial that does it.
struct Finding {
    Breach breach;
    /// Maybe without any fault.
    TrialPlan plan;
    /// How many of the faults break this promise.
    std::uint32_t extent = 0;
    /// Tried again with fresh processes: how often, and how often it broke.
    std::uint32_t tries = 0;
    std::uint32_t hits = 0;
    /// Of one of those, or of the first time.
    Record record;
};

struct CampaignPlan {
    std::vector<Fault> faults = {};
    /// What may break without being a finding.
    KnownBreaches known = {};
    /// Stops when so many promises are broken, and one of them was seen to break again; 0 never
    /// does.
    std::uint32_t enough_findings = 0;
    /// At most: less often where that takes long.
    std::uint32_t tries_of_a_finding = 5;
    /// Whether workers are struck while they start, too.
    bool has_starts = false;
    /// Whether every pair of faults is tried, too.
    bool has_pairs = false;
    /// How many trials are drawn that have up to three faults, and by which seed.
    std::uint32_t random = 0;
    std::uint64_t seed = 1;
    /// How often each message is to take effect.
    Effects expected = {};
    std::uint32_t workers = 1;
    /// Asked before each trial: whether there is time for it.
    std::function<bool()> has_time = [] { return true; };
    /// Told after each trial.
    std::function<void(std::size_t done, std::size_t of)> tell = [](std::size_t, std::size_t) {};
    /// Told when a broken promise breaks again with fresh processes, which is long before all has
    /// been tried. The same promise may come more than once.
    std::function<void(const Finding& finding)> tell_seen_again = [](const Finding&) {};
    /// Whether workers take so long that others claim what they have in hand: then that is shown by
    /// a trial in which the clock runs.
    std::function<bool()> is_hasty = [] { return false; };
};

struct CampaignResult {
    Record calm;
    /// Whether two trials without fault had the same steps.
    bool is_repeatable = true;
    std::size_t planned = 0;
    std::vector<Tried> tried;
    Further starts;
    Further pairs;
    Further random;
    std::vector<Finding> findings;
};

/// Two trials without a fault, then every fault at every step, one at a time; then each broken
/// promise again. Where that is wanted, several faults at a time follow. What breaks without any
/// fault ends it there. `look` sees the first trial, and may throw where it shows nothing.
///
/// `result` is as complete as can be when something is thrown.
void try_every_fault(const RunTrial& run, const CampaignPlan& plan,
                     const std::function<void(const Record& calm)>& look, CampaignResult& result);

}  // namespace redeliver::processes
