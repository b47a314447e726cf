#pragma once

#include <chrono>
#include <cstdint>

#include "tester/campaign/campaign.h"

namespace redeliver::tester {

/// What the baselines have taken on this machine.
struct Pace {
    /// One start of all services together, and how many they are.
    std::chrono::duration<double> start{};
    std::size_t services = 1;
    std::uint32_t jobs = 1;
    bool keeps_processes = true;
};

/// The real time of the single faults of an application, if they find nothing.
std::chrono::seconds estimate_time(const std::vector<PlannedFault>& faults,
                                   const Baseline& baseline, const Pace& pace);

}  // namespace redeliver::tester
