#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "explore/trial/trial.h"

namespace redeliver::explore {

/// How many threads run a sweep, and the callbacks that follow its progress.
struct SweepThreads {
    std::uint32_t jobs = 1;
    /// Called after every trial, from the thread that ran it.
    std::function<void()> progress = {};
    /// Called during every trial, from its thread. May throw Interrupted to stop all trials.
    Attendant attend = {};
};

/// Calls `piece` for each number below `count`, starting in order, on `workforce.jobs` threads with
/// one runner each. Returns false if interrupted; results up to then remain valid. Any other
/// exception stops all threads and is rethrown.
bool run_side_by_side(std::size_t count, const SweepThreads& workforce,
                      const std::function<void(TrialRunner& runner, std::size_t number)>& piece);

}  // namespace redeliver::explore
