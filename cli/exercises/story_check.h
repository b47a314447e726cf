#pragma once

#include "cli/exercises/answer.h"

namespace redeliver::cli::exercises {

/// Runs the student's settings under the workload, faults and promises of a check. Throws BadInput
/// if the answer is no JSON, lacks a setting, or has a value that is not allowed.
Failure check_story(const Exercise& exercise, const scenarios::json::Value& check,
                    const Answer& answer, const Conditions& conditions);

}  // namespace redeliver::cli::exercises
