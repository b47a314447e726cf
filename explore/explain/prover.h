#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "explore/explain/proof_trials.h"
#include "explore/explain/whole_story.h"
#include "explore/shrink/breakage.h"

namespace redeliver::explore {

/// Decides whether a change that helps one case is a real fix, for any system. It runs the whole
/// story with the change, and then a small version of it with one fault per trial (see
/// ProofTrials). A change that passes is tried again with more workers, because it may work only by
/// keeping the story's few workers busy.
class Prover {
public:
    /// The story's seeds and the single faults each get a budget of `patience`. The other arguments
    /// must outlive the Prover.
    Prover(TrialRunner& runner, const Scenario& story, const Case& broken, const Breakage& breakage,
           const Patience& patience);

    /// Fills in `change.price` and `change.proof`. Returns false if the change must not be offered:
    /// it skips the work of healthy messages, fails in the story, breaks something that held, or
    /// the case's fault still breaks the promise at another step. For the story's own repair
    /// (`repaired_by`) or a default value, a violation under a single fault is only recorded in
    /// `change.proof`.
    bool prove(Variation& change);
    /// A trial that shows why the last change is not a fix, if there is one.
    const std::optional<Counterexample>& counterexample() const { return counterexample_; }
    /// Why `prove` or `removes` last returned false. Nothing if the budget ended, or if the change
    /// is not valid.
    const std::optional<Rejection>& rejection() const { return rejection_; }
    /// Whether the counterexample's violation disappears with these settings.
    bool removes(const Counterexample& violation, const std::vector<std::string>& settings);

    std::uint64_t trials() const {
        return story_budget_.taken() + proof_budget_.taken() + many_workers_budget_.taken();
    }
    bool has_ended() const {
        return story_budget_.has_ended() || proof_budget_.has_ended() ||
               many_workers_budget_.has_ended();
    }
    /// Whether so much budget is spent that looking for a second fix is not worth the wait.
    bool has_spent_much() const;

private:
    /// A promise, and how it is violated. A trial that never ends counts as Breach::owed (a missing
    /// effect).
    using Violation = std::pair<std::string, properties::Breach>;
    /// The violations that one type of fault causes in the unchanged system. Filled in lazily:
    /// `next_entry` is the first entry of `unchanged_` that is still to be tried.
    struct Weakness {
        std::set<Violation> violations;
        std::size_t next_entry = 0;
    };

    bool reject(Rejection::Stage stage, std::string reason, std::optional<sim::Fault> fault = {});
    std::optional<TrialResult> run(const Case& trial, std::uint64_t most_events);
    std::vector<Violation> violations_in(const TrialResult& result) const;
    bool try_single_faults(Variation& change);
    void try_many_workers(Variation& change);
    bool was_broken_before(const Violation& violation, std::size_t effect);
    bool was_ever_broken(const Violation& violation);
    bool is_fault_of_case(const ProofTrials::Entry& entry);
    void find_longest_outage(Variation& change);

    TrialRunner& runner_;
    const Scenario& story_;
    const Case& broken_;
    const Breakage& breakage_;
    std::uint64_t proof_events_ = 0;
    std::uint64_t much_;
    TrialBudget story_budget_;
    TrialBudget proof_budget_;
    TrialBudget many_workers_budget_;
    WholeStory whole_story_;
    std::optional<ProofTrials> unchanged_;
    std::map<std::size_t, Weakness> weaknesses_;
    /// The class of each fault that fired in the case, and the name of the node at which it fired,
    /// without its number. The name is empty if the fault targets a server.
    std::optional<std::set<std::pair<FaultClass, std::string>>> faults_of_case_;
    std::optional<Counterexample> counterexample_;
    std::optional<Rejection> rejection_;
};

}  // namespace redeliver::explore
