#pragma once

#include "exercises/answer.h"

namespace redeliver::exercises {

/// Tests the exercise's starter in the sandbox of its language. Throws tester::NotTestable if that
/// cannot run, as when the system denies namespaces. Otherwise every answer would lose its points.
void require_working_sandbox(const Exercise& exercise, const Answer& starter,
                             const Conditions& conditions);

/// Runs the student's worker under `redeliver test` with the messages and faults of a check. The
/// test has a new sandbox, and is killed at the time limit. Throws tester::NotTestable without a
/// sandbox.
Failure check_worker(const Exercise& exercise, const scenarios::json::Value& check,
                     const Answer& answer, const Conditions& conditions);

}  // namespace redeliver::exercises
