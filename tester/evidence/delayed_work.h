#pragma once

#include <optional>
#include "tester/evidence/record.h"

namespace redeliver::tester {

/// Work that waits for a time after the last request, such as a reminder.
struct DelayedWork {
    std::chrono::milliseconds delay{0};
    /// Its first step.
    Step step = {};
    /// That step fetches or polls, so the work has waited in a server.
    bool is_fetched = false;
    /// When the delay begins.
    std::chrono::milliseconds began{0};
};

/// The one with the longest delay in a trial without faults. Work that waits in memory comes first,
/// because a restart harms it most.
std::optional<DelayedWork> delayed_work_in(const Record& baseline);

/// The time of such a trial at which half of that delay is over, if the delay is long.
std::optional<std::chrono::milliseconds> middle_of_wait_in(const Record& baseline);

/// The steps of a trial without faults, each with its event.
std::vector<std::pair<Step, const Event*>> timed_steps(const Record& baseline);

}  // namespace redeliver::tester
