#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explore/explain/explain.h"
#include "explore/trial/trial.h"
#include "scenarios/story/case.h"

namespace redeliver::explore {

/// One change to a case: either a fault is removed, or a setting gets another value.
struct OneChange {
    std::optional<std::size_t> without_fault = {};  ///< The removed fault's position in the plan.
    /// The changed setting, such as `worker.claim`. Empty if a fault is removed.
    std::string path = {};
    std::string value = {};  ///< The setting's new value, such as `never`.

    /// `worker.claim=never`, as `--set` takes it.
    std::string setting() const { return path + "=" + value; }
    bool operator==(const OneChange&) const = default;
};

/// The result of rerunning a case with one change. Its references are valid only during the visit.
struct Neighbour {
    /// How informative the change is, the most informative first.
    enum class Tells : std::uint8_t {
        why,          ///< the explanation suggests the change, or it removes a fault
        another_way,  ///< the trial differs from the original
        nothing       ///< the trial is identical to the original
    };
    const OneChange& change;
    Tells tells;
    const Case& changed;
    /// Includes the recording. A trial far longer than the original ends as inconclusive.
    const TrialResult& result;
    const Variation* suggestion = nullptr;  ///< Null unless the explanation names this change.
};

/// Reruns a case with one change at a time, and passes each result to `visit`. The changes are:
/// each fault removed, each suggested fix, each other value of each policy, and each number and
/// duration halved and doubled. Changes that the system rejects are skipped.
/// For a trial with tens of thousands of steps, only as many changes are tried as fit in a few
/// seconds. `result` is the result of the unchanged case. `passing` has the fixes from its
/// explanation, if there is one.
void visit_neighbours(TrialRunner& runner, const Case& of, const TrialResult& result,
                      const std::vector<Variation>& passing,
                      const std::function<void(const Neighbour&)>& visit);

}  // namespace redeliver::explore
