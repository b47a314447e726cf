#pragma once

#include <cstdint>
#include <string>

#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// What comes to the workers of a story, and what they can do at most: reckoned, with no trial.
struct Load {
    std::uint64_t messages = 0;
    Duration coming{};                           ///< From the first message to the last.
    Duration work{};                             ///< Until all is done, if no worker is ever idle.
    std::uint64_t handlers = 1;                  ///< Messages that all workers deal with at a time.
    std::string setting = "worker.concurrency";  ///< What raises that number.
    /// What a republisher publishes again while the messages wait, because it takes a backlog for
    /// an accident.
    std::uint64_t republished = 0;

    /// The queue grows as long as messages come, and is there for long afterwards.
    bool is_too_much() const;
    /// Messages that have to be dealt with at a time so that it does not grow.
    std::uint64_t handlers_needed() const;
};

/// It has no work if the system has not declared its capacity.
Load load_of(const Scenario& scenario);

/// Of a thousand messages, those on which the work lasts longer than a republisher waits: it takes
/// them for left behind and publishes them again, so that others do the same work, whatever the
/// idle threshold says.
std::uint32_t republished_while_worked_on(const Scenario& scenario);

}  // namespace redeliver::scenarios
