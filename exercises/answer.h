#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "exercises/answer_sandbox.h"
#include "exercises/exercise.h"

namespace redeliver::exercises {

/// The one file that a student hands in for an exercise.
struct Answer {
    std::string file;  ///< Its name, without the folder.
    std::string text = {};
    const Language* language = nullptr;  ///< Null for a story or a script.
};

/// Settings that apply to every check while a class is graded.
struct Conditions {
    /// Chooses the seeds for stories.
    std::uint64_t seed = 1;
    /// The wall-clock limit for one check.
    std::chrono::seconds time_limit{60};
    /// Called while a check runs. It may throw to end the check.
    std::function<void()> attend = [] {};
    /// For each language in which a student has answered.
    std::map<const Language*, AnswerSandbox> sandboxes = {};
};

/// Why a check failed. Nothing if it passed.
using Failure = std::optional<std::string>;

}  // namespace redeliver::exercises
