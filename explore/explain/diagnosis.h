#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "explore/explain/explained_case.h"
#include "explore/search/campaign.h"

namespace redeliver::explore {

/// A trial with all its steps, and the plan that it followed.
struct RecordedTrial {
    scenarios::Plan plan;
    TrialResult result;
};

/// Everything that is known about the unexpected results of one seed.
struct Diagnosis {
    std::vector<SurpriseReport> surprises;  ///< Never empty.
    /// The seed's trial. Absent if the unexpected results belong to no seed.
    std::optional<RecordedTrial> trial = {};
    std::optional<ExplainedCase> explained = {};  ///< Explains the first unexpected result.
    /// Which faults of `trial` are needed to cause the first unexpected result. The faults in
    /// `explained` belong to the shrunk trial, which numbers them differently.
    std::vector<FaultNeed> faults = {};
};

/// Groups a story's surprises (unexpected results) by seed. Surprises without a seed come last. The
/// exception is when a promise that the system added implicitly is broken: then the other broken
/// promises go first.
std::vector<std::vector<SurpriseReport>> surprises_by_seed(const scenarios::Scenario& story,
                                                           const StoryResult& result);

/// Diagnoses the unexpected results of stories. All stories share one budget for explanations.
class Investigator {
public:
    /// Called often during an explanation, with the budget that is left. It may throw
    /// Interrupted to end the explanation.
    using Watch = std::function<void(const scenarios::Scenario&, const Patience& left)>;

    Investigator(const Patience& budget, Hints hints, Watch watch)
        : left_(budget), hints_(hints), watch_(std::move(watch)) {}

    RecordedTrial record(const scenarios::Scenario& story, std::uint64_t seed);

    /// `surprises` are results that the story does not expect. Records the trial of the first one,
    /// if it names a seed. Also explains that result if it is a broken promise, `explains` is set,
    /// and some budget is left.
    Diagnosis diagnose(const scenarios::Scenario& story, std::vector<SurpriseReport> surprises,
                       bool explains);

    /// Calls `work` and charges its trials to the budget. A time limit or `Watch` may interrupt it.
    void spend(const scenarios::Scenario& story, const std::function<void(TrialRunner&)>& work);

    /// Whether an explanation used up the budget.
    bool ran_out() const { return ran_out_; }

private:
    Patience left_;
    Hints hints_;
    Watch watch_;
    bool ran_out_ = false;
    TrialRunner runner_;
};

}  // namespace redeliver::explore
