#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/trial_result.h"
#include "scenarios/story/scenario.h"

/// Compares the result of a trial with what its story expects.
namespace redeliver::explore {

/// How a trial, a story or an exploration did against what the story expects.
enum class Conclusion : std::uint8_t { as_expected, wrong, inconclusive };

/// Whether some trial has to test the promise. False only if the story lists nothing under
/// `expect.holds` and the system marks the promise as `may_be_vacuous`.
bool must_be_tested(const Scenario& scenario, std::string_view promise);

/// What a story expects of a promise: that it holds, that it breaks, or nothing.
enum class Expected : std::uint8_t { holds, breaks, nothing };

Expected expected_of(const Scenario& scenario, std::string_view promise);

/// Whether a violation of the promise is a normal cost of at-least-once delivery, such as repeated
/// work, and not a bug. Never true if the story expects the promise to hold or to break.
bool is_a_cost(const Scenario& scenario, std::string_view promise);

/// Whether the story has pinned faults (listed one by one) and no random ones. Every trial must
/// then break the promises under `expect.breaks`.
bool strikes_always(const Scenario& scenario);

/// Whether the trial hit its limit on steps or time, so that its result is incomplete.
bool is_cut_short(const TrialResult& result);

struct Objection {
    enum class What : std::uint8_t {
        promise_broken,    ///< the story expects the promise to hold
        promise_unbroken,  ///< the story expects the promise to break
        total_differs,     ///< a total of the trial or of a check has an unexpected value
        cut_short
    };
    What what;
    std::string name = {};   ///< The promise or total: `accepted`, `accepted of check 3`.
    std::string found = {};  ///< What happened, as a clause: `expected 3, found 4`.
};

/// Lists how one trial differs from what the story expects. Expectations that need many trials,
/// such as reaching a rare path, are not checked here.
std::vector<Objection> objections(const Scenario& scenario, const TrialResult& result);

/// The report line for one of the story's checks: `sent 4, accepted 3`.
struct CheckLine {
    std::string text;
    bool passes = true;
};
std::vector<CheckLine> check_lines(const Scenario& scenario, const TrialResult& result);

}  // namespace redeliver::explore
