#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/trial_result.h"
#include "scenarios/story/scenario.h"

/// What a trial shows against its story: the one place where the two are compared.
namespace redeliver::scenarios {

/// How a trial, a story or an exploration did against what the story expects.
enum class Conclusion : std::uint8_t { as_expected, wrong, inconclusive };

/// False for a default promise that its system lets stories leave untested.
bool must_be_tested(const Scenario& scenario, std::string_view promise);

/// What was expected of a promise.
enum class Expected : std::uint8_t { holds, breaks, nothing };

/// What a story expects of a promise.
Expected expected_of(const Scenario& scenario, std::string_view promise);

/// Whether breaking it is what at-least-once delivery costs, and no fault: work that is done twice,
/// where the story does not speak of that.
bool is_a_cost(const Scenario& scenario, std::string_view promise);

/// Whether a story breaks in every trial what it is meant to break.
bool strikes_always(const Scenario& scenario);

/// Whether a cap ended the trial before it could be judged.
bool is_cut_short(const TrialResult& result);

struct Objection {
    enum class What : std::uint8_t {
        promise_broken,    ///< it was to hold
        promise_unbroken,  ///< it was to break
        total_differs,     ///< a total, or one of a check
        cut_short
    };
    What what;
    std::string name = {};   ///< Of the promise or total: `accepted`, `accepted of check 3`.
    std::string found = {};  ///< A clause: `expected 3, found 4`.
};

/// Nothing when all is as the story says. What takes many trials to be seen is no objection to one.
std::vector<Objection> objections(const Scenario& scenario, const TrialResult& result);

/// One of the story's checks, as lines have it: `sent 4, accepted 3`.
struct CheckLine {
    std::string text;
    bool passes = true;
};
std::vector<CheckLine> check_lines(const Scenario& scenario, const TrialResult& result);

}  // namespace redeliver::scenarios
