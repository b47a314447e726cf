#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explore/explain/rejections.h"
#include "explore/explain/variation.h"
#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// A case is small, and what keeps its promise may not help the story that it came from. Here a
/// change is tried in all of that, on seeds that had no part in choosing it.
class WholeStory {
public:
    /// `patience` is the size of `budget`. A story with long trials is checked on fewer seeds, so
    /// that the budget lasts for several changes.
    WholeStory(TrialRunner& runner, const Scenario& story, std::string promise, TrialBudget& budget,
               const Patience& patience);

    /// The last two may take longer than the story as it is, and do not depend on luck.
    enum class Change : std::uint8_t { value, two_values, redesign };
    /// Nothing when the change is no repair there: the promise breaks, or another one that the
    /// story keeps as it is, or more messages are lost, or more are answered twice against a
    /// promise, or the longest wait more than triples, or an amount is such that faults come too
    /// late to strike. Nothing either when the budget has ended.
    std::optional<Price> price_of(const std::string& setting, Change change = Change::value);
    /// The trial that has ruled out the last change, if one has.
    const std::optional<Counterexample>& counterexample() const { return counterexample_; }
    /// Why the last change was ruled out. Nothing if the budget ended, or if it is no valid change.
    const std::optional<Rejection>& rejection() const { return rejection_; }

private:
    struct Tally {
        properties::Outcomes outcomes;
        std::vector<std::string> broken;  ///< Promises, in any seed.
        bool has_held = false;
        bool has_endless_retry = false;  ///< Of a healthy message.
        std::uint64_t seeds = 0;
        std::uint64_t violations = 0;  ///< The seeds that break the explained promise.
        /// Messages that were answered twice in a trial that breaks a promise. If every promise
        /// holds, the story allows its duplicates.
        std::uint64_t forbidden_duplicates = 0;
        std::uint64_t events = 0;  ///< Of the longest trial.
        std::uint64_t struck = 0;  ///< Faults, in all trials.
    };
    enum class Until : std::uint8_t { baseline_is_known, one_is_worse };
    enum class Instants : std::uint8_t { as_written, moved };
    struct Seeds {
        std::uint64_t first;
        std::uint64_t count;
        Instants instants = Instants::as_written;
    };
    /// Nothing when the budget has ended, or one trial was worse and that was the question.
    std::optional<Tally> run(const Scenario& story, Until until, const Seeds& seeds);
    std::nullopt_t reject(std::string reason);
    /// The verdict which shows that the change is no repair, or null.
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

}  // namespace redeliver::scenarios
