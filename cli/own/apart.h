#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "sim/time.h"

/// Runs the code under test in a forked child process. If that code crashes or exits, the test
/// survives and reports it.
namespace redeliver::own {

/// How a child process ended, if it did not finish its work.
struct Death {
    std::string how;            ///< Such as `SIGSEGV` or `exit code 3`.
    std::string who;            ///< The simulated process that was running, if any.
    sim::Instant at{};          ///< The simulated time within the trial.
    std::string last_words;     ///< The last line of stderr, or a sanitizer's runtime error.
    bool is_explained = false;  ///< True if redeliver ended the child itself, after printing why.
};

/// The result of `run_in_subprocess`.
struct SubprocessResult {
    std::string text;            ///< What `work` returned. `work` must not return "".
    std::optional<Death> death;  ///< Set, instead of `text`, if the child died.
    std::uint64_t trials = 0;    ///< How many trials were started.
    /// The first trial after which `has_failed` returned true, counted from 1. 0 if there was none,
    /// or if `has_failed` was true before `work` began.
    std::uint64_t failed_trial = 0;
};

/// Whether it is safe to fork a child. False under a debugger. Also false if other threads are
/// running, because fork() would not copy them.
bool can_use_subprocess();

/// Runs `work` in a child process. `has_failed` returns whether one of the test's own assertions
/// has failed. It may be empty.
SubprocessResult run_in_subprocess(const std::function<std::string()>& work,
                                   const std::function<bool()>& has_failed);

/// Runs `work` again in a child process, up to the start of trial `number` (counted from 1).
/// Returns the text of a case file that replays that trial, or "" if `work` does not get that far.
std::string nth_trial(const std::function<std::string()>& work, std::uint64_t number);

}  // namespace redeliver::own
