#pragma once

#include "exercises/answer.h"
#include "explore/search/coverage.h"
#include "scenarios/story/fault_kinds.h"

#include <vector>

namespace redeliver::exercises {

/// The coverage of one answer, summed over all of its checks.
struct AnswerCoverage {
    explore::Coverage sum = {};
    std::vector<std::string> notes = {};

    void add(const scenarios::Scenario& story, const explore::Coverage& more);
};

/// Runs the student's settings under the workload, faults and promises of a check. Throws BadInput
/// if the answer is not valid JSON, lacks a setting, or has a value that is not allowed.
Failure check_story(const Exercise& exercise, const scenarios::json::Value& check,
                    const Answer& answer, const Conditions& conditions, AnswerCoverage& coverage);

/// The kinds of fault under "prove" in a check, or in the values that all checks share.
std::vector<scenarios::FaultVariant> faults_to_prove(const scenarios::json::Value& check);

}  // namespace redeliver::exercises
