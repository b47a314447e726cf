#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explore/explain/explain.h"
#include "explore/trial/trial.h"
#include "scenarios/story/case.h"

namespace redeliver::scenarios {

/// A case with one thing changed: without a fault, or with a value of its system set otherwise.
struct OneChange {
    std::optional<std::size_t> without_fault = {};  ///< Its position in the plan.
    std::string path = {};                          ///< `worker.claim`; empty without a fault.
    std::string value = {};                         ///< `never`

    /// `worker.claim=never`, as `--set` takes it.
    std::string setting() const { return path + "=" + value; }
    bool operator==(const OneChange&) const = default;
};

/// What a change came to. Refers to what lives only while it is shown.
struct Neighbour {
    /// How much it tells, the most first.
    enum class Tells : std::uint8_t {
        why,          ///< an explanation names it, or it is about a fault
        another_way,  ///< the trial went otherwise
        nothing       ///< it went as it did before
    };
    const OneChange& change;
    Tells tells;
    const Case& changed;
    /// With its recording. It ends inconclusively where it took far longer than the trial.
    const TrialResult& result;
    const Variation* suggestion = nullptr;  ///< Null unless the explanation names this change.
};

/// Runs a case with one thing changed, again and again, and shows what came of it: without each
/// fault; with what was found to keep a promise; with each policy set to each other word, numbers
/// and durations to a half and the double. What the system does not take is left out.
///
/// Of a trial with tens of thousands of steps, only as many changes are tried as take a few
/// seconds. `result` is that of the case itself, `passing` of its explanation, if there is one.
void visit_neighbours(TrialRunner& runner, const Case& of, const TrialResult& result,
                      const std::vector<Variation>& passing,
                      const std::function<void(const Neighbour&)>& visit);

}  // namespace redeliver::scenarios
