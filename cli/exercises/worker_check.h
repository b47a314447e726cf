#pragma once

#include "cli/exercises/answer.h"

namespace redeliver::cli::exercises {

/// Whether this machine can run answers in the language.
bool is_installed(const Language& language);

/// Runs the student's worker under `redeliver test` with the messages and faults of a check. The
/// test is a child process in a temporary folder, and it is killed at the time limit.
Failure check_worker(const Exercise& exercise, const scenarios::json::Value& check,
                     const Answer& answer, const Conditions& conditions);

}  // namespace redeliver::cli::exercises
