#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explore/search/coverage.h"
#include "explore/trial/judgement.h"
#include "explore/trial/trial.h"
#include "properties/delivery/outcomes.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

class Journal;
class JournalEntry;

struct CampaignOptions {
    std::uint64_t first_seed = 1;
    std::uint64_t seeds = 200;
    std::uint32_t jobs = 1;
    /// Called now and then, from the calling thread, with the number of trials done.
    std::function<void(std::uint64_t done)> progress = {};
    /// Told of every trial, from the thread that runs it. When it throws Interrupted, the campaign
    /// ends with the seeds that are done, and only what those show is a surprise.
    Attendant attend = {};
    /// Says which seeds are done and which to run. Without one, all are run.
    Journal* journal = nullptr;
};

/// What the seeds of a story did to one promise.
struct PromiseResult {
    std::string_view name;
    Expected expected = Expected::nothing;
    std::uint64_t held = 0;
    std::uint64_t violated = 0;
    std::uint64_t vacuous = 0;
    std::uint64_t inconclusive = 0;
    std::uint64_t excused = 0;  ///< Breaches, not seeds.
    std::optional<std::uint64_t> first_violating_seed = {};
    bool is_cost = false;      ///< A correct system may break it, and the story does not name it.
    std::uint64_t tested = 0;  ///< Seeds that count as a test. See Verdict::is_a_test.
};

/// Why a story is not as expected.
enum class Surprise : std::uint8_t {
    promise_broken,      ///< a `holds` was violated
    promise_unbroken,    ///< a `breaks` was not (or, pinned, not in every seed)
    not_repaired,        ///< the repaired twin breaks a `breaks` as well, or misses the window
    total_differs,       ///< a total was another number
    promise_vacuous,     ///< a `holds` was never put to the test
    path_unreached,      ///< a `reaches` was not
    no_fault_struck,     ///< there were faults, and in no seed did one find what it was to strike
    trial_inconclusive,  ///< a step or time cap ended a trial
    too_few_behaviours,  ///< the seeds of a randomised story hardly differ
    overloaded           ///< nothing was tried: more messages come than its workers can work on
};

/// The one rule by which `run` and `explore` check a promise: how the counts differ from what the
/// story expects, if they do. A promise that is to break must break `needed` times.
template <class Counts>
std::optional<Surprise> surprise_of(const Counts& promise, const Scenario& story,
                                    std::uint64_t needed) {
    if (promise.expected == Expected::breaks && promise.violated < needed)
        return Surprise::promise_unbroken;
    if (promise.expected != Expected::holds) return {};
    if (promise.violated > 0) return Surprise::promise_broken;
    if (promise.tested == 0 && must_be_tested(story, promise.name))
        return Surprise::promise_vacuous;
    return {};
}

struct SurpriseReport {
    Surprise what;
    std::string name;    ///< Of the promise, the total or the path.
    std::string detail;  ///< A clause: "expected 3, found 4".
    std::optional<std::uint64_t> seed = {};
};

/// Whether something was wrong rather than merely not shown.
bool is_wrong(const SurpriseReport& surprise);
/// Whether it says nothing about a single trial, such as that of a case.
bool takes_many_trials(const SurpriseReport& surprise);

/// What the seeds of a story came to.
struct StoryResult {
    std::string name;
    std::uint64_t first_seed = 1;
    std::uint64_t seeds = 0;
    /// The sum modulo 2^64 of hash(seed, fingerprint), whatever the number of jobs.
    std::uint64_t fingerprint = 0;
    std::uint64_t distinct_behaviours = 0;
    std::vector<PromiseResult> promises;  ///< In the order of properties::promises().
    std::vector<ReachedPath> reached;     ///< Number of seeds that reached each rare path.
    properties::Outcomes outcomes;        ///< Of the messages of all seeds.
    std::uint64_t faults = 0;             ///< In the plans of all seeds.
    std::uint64_t faults_struck = 0;
    std::uint64_t faults_cut_short = 0;  ///< By `faults.until`.
    std::vector<SurpriseReport> surprises;
    std::vector<CheckLine> checks = {};  ///< Of the first seed, or of one that fails them.
    double seconds = 0;                  ///< Of this machine, for display only.
    /// There were too many behaviours to count them exactly: see Behaviours.
    bool behaviours_are_estimated = false;
    Coverage coverage = {};
    /// The story's pinned faults and kinds of random fault that fired in at least one seed.
    sim::FaultPlan pinned_fired = {};
    std::vector<FaultKind> random_fired = {};

    bool as_expected() const { return surprises.empty(); }
    /// Whether one of the surprises is.
    bool is_wrong() const;
};

/// Runs seeds of a story on so many threads and judges them against its expectations.
StoryResult run_story(const Scenario& scenario, const CampaignOptions& options);

/// A sentence if the story's random faults end, by default, before any message is done. They then
/// test nothing of its work. This may run a trial.
std::optional<std::string> why_faults_miss_the_work(const Scenario& scenario);

/// Where the faults that a story draws can be placed; empty for one that draws none.
AddressBook survey(TrialRunner& runner, const Scenario& scenario);

/// The plan that a seed stands for.
Plan plan_of(TrialRunner& runner, const Scenario& scenario, std::uint64_t seed);

}  // namespace redeliver::explore
