#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explore/explain/rejections.h"
#include "explore/explain/variation.h"
#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"
#include "scenarios/story/scenario.h"

namespace redeliver::explore {

/// Tests a change on the whole story, because what fixes a shrunk case may not fix the story that
/// it came from. The cost is measured on fresh seeds, which played no part in choosing the change.
class WholeStory {
public:
    /// `patience` is the size of `budget`. A story with long trials is checked on fewer seeds, so
    /// that the budget lasts for several changes.
    WholeStory(TrialRunner& runner, const Scenario& story, std::string promise, TrialBudget& budget,
               const Patience& patience);

    /// The kind of change. `two_values` and `redesign` may lengthen waits, and skip the checks for
    /// fixes that work by lucky timing.
    enum class Change : std::uint8_t { value, two_values, redesign };
    /// Measures the cost of a change. Returns nothing if the budget ends or the change is rejected.
    /// A change is rejected if the promise still breaks, another promise newly breaks, more
    /// messages are lost, or more are answered twice in violation of a promise. A Change::value,
    /// except the story's own repair, is also rejected if the longest wait more than triples. If
    /// that value is a number or duration, it is rejected if over 5 % fewer faults fire with it.
    std::optional<Price> price_of(const std::string& setting, Change change = Change::value);
    /// The trial that has ruled out the last change, if one has.
    const std::optional<Counterexample>& counterexample() const { return counterexample_; }
    /// Why the last change was ruled out. Empty if the budget ended, or if the change is invalid.
    const std::optional<Rejection>& rejection() const { return rejection_; }

private:
    struct Tally {
        properties::Outcomes outcomes;
        std::vector<std::string> broken;  ///< The promises that broke in any seed.
        bool has_held = false;
        bool has_endless_retry = false;  ///< A healthy message was retried without end.
        std::uint64_t seeds = 0;
        std::uint64_t violations = 0;  ///< How many seeds break the explained promise.
        /// Messages that were answered twice in a trial that breaks a promise. If every promise
        /// holds, the story allows its duplicates.
        std::uint64_t forbidden_duplicates = 0;
        std::uint64_t events = 0;  ///< The events of the longest trial.
        std::uint64_t struck = 0;  ///< The faults that fired, over all trials.
    };
    enum class Until : std::uint8_t { baseline_is_known, one_is_worse };
    enum class Instants : std::uint8_t { as_written, moved };
    struct Seeds {
        std::uint64_t first;
        std::uint64_t count;
        Instants instants = Instants::as_written;
    };
    /// Runs the seeds and sums their results. Returns nothing if the budget ends, or if `until` is
    /// `one_is_worse` and a trial rules out the change.
    std::optional<Tally> run(const Scenario& story, Until until, const Seeds& seeds);
    std::nullopt_t reject(std::string reason);
    /// The verdict that rules out the change, or null.
    const PromiseVerdict* worse_verdict(const TrialResult& result) const;

    TrialRunner& runner_;
    const Scenario& story_;
    std::string promise_;
    TrialBudget& budget_;
    std::uint64_t baseline_events_;  ///< The share of the budget for the unchanged story.
    std::optional<Tally> before_;
    std::optional<Counterexample> counterexample_;
    std::optional<Rejection> rejection_;
};

}  // namespace redeliver::explore
