#include "tester/campaign/time_estimate.h"

#include <algorithm>
#include <thread>

namespace redeliver::tester {
namespace {

double starts_for(const PlannedFault& planned) {
    const Fault fault = planned.injected();
    if (fault == Fault::killed_twice) return 2;
    // Only a service that takes one request at a time gets a second replica for it.
    if (fault == Fault::requests_overlap) return 0.5;
    return kills(fault) || fault == Fault::terminated || fault == Fault::deployment ||
                   fault == Fault::second_replica
               ? 1
               : 0;
}

}  // namespace

std::chrono::seconds estimate_time(const std::vector<PlannedFault>& faults,
                                   const Baseline& baseline, const Pace& pace) {
    const auto cores = static_cast<double>(std::max(std::thread::hardware_concurrency(), 1U));
    const auto services = static_cast<double>(pace.services);
    // Services start side by side, as far as there are cores.
    const auto one_start = pace.start * std::min(cores, services) / services;
    // A fault adds retries, and a request that checks the services afterwards.
    constexpr double baselines_in_a_trial = 2;
    std::chrono::duration<double> time{};
    for (const PlannedFault& fault : faults) {
        time += baselines_in_a_trial * baseline.shortest_trial + starts_for(fault) * one_start;
        if (!pace.keeps_processes) time += pace.start;
    }
    if (pace.jobs > 1) time = pace.start + time / std::min<double>(pace.jobs, cores);
    return std::chrono::ceil<std::chrono::seconds>(time);
}

}  // namespace redeliver::tester
