#pragma once

#include <cstdint>
#include <string>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// An estimate of a story's load and of its workers' capacity, computed without running a trial.
struct Load {
    std::uint64_t messages = 0;
    Duration coming{};           ///< The period over which the messages arrive.
    Duration work{};             ///< Time to process all messages if no worker is ever idle.
    std::uint64_t handlers = 1;  ///< Messages that all workers together process at once.
    std::string setting = "worker.concurrency";  ///< The setting that raises `handlers`.
    /// Estimated number of extra copies from a republisher that mistakes waiting messages for lost
    /// ones.
    std::uint64_t republished = 0;

    /// Whether the workers are overloaded: there are at least 100 messages, and the work takes over
    /// 10 minutes longer than their arrival.
    bool is_too_much() const;
    /// How many messages must be processed at once to keep the backlog from growing.
    std::uint64_t handlers_needed() const;
};

/// Estimates the load. `work` is zero if the system has not declared its capacity.
Load load_of(const Scenario& scenario);

/// Returns how many of 1,000 messages take longer to process than `republisher.age`. The
/// republisher treats these as lost and publishes them again. Other workers then repeat the work,
/// whatever the idle threshold is. Returns 0 if the settings prevent that, or the system is not
/// chat.
std::uint32_t republished_while_worked_on(const Scenario& scenario);

}  // namespace redeliver::scenarios
