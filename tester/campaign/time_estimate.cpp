#include "tester/campaign/time_estimate.h"

#include <algorithm>
#include <thread>

namespace redeliver::tester {
namespace {

double starts_for(const PlannedFault& planned, const Pace& pace) {
    if (planned.fault == Fault::killed_twice) return 2;
    // Only a service that takes one request at a time gets a second replica for it.
    if (planned.fault == Fault::requests_overlap) return 0.5;
    if (ends_process(planned) || planned.fault == Fault::second_replica) return 1;
    return pace.restarts_at_errors ? 0.5 : 0;
}

Seconds real_wait_for(const PlannedFault& planned, const Pace& pace) {
    if (!pace.is_real_time) return {};
    if (planned.includes(Fault::long_outage)) return timing::long_outage;
    if (planned.includes(Fault::short_outage)) return timing::short_outage;
    return ends_process(planned) || planned.includes(Fault::paused) ? pace.recovery : Seconds();
}

}  // namespace

Seconds cost_of(const PlannedFault& fault, const Pace& pace) {
    const auto cores = static_cast<double>(std::max(std::thread::hardware_concurrency(), 1U));
    const auto processes = static_cast<double>(pace.processes);
    // Processes start side by side, as far as there are cores.
    const Seconds one_start = pace.start * std::min(cores, processes) / processes;
    // A fault adds retries, and a request that checks the services afterwards.
    const double trials = pace.horizon.count() == 0 ? 1.3 : fault.has_rival() ? 4 : 2;
    // Some trials wait for a recovery, and some keep their horizon.
    const double horizons = pace.shares_horizon ? 0.8 : 1.5;
    Seconds time =
        trials * pace.trial + horizons * pace.horizon + starts_for(fault, pace) * one_start;
    if (!pace.keeps_processes) time += pace.start;
    // A second job shares the processors with the servers and the first one's processes.
    constexpr double use_of_a_core = 0.75;
    // A wait needs no processor, so all jobs can wait at once.
    return time / std::max(1.0, std::min<double>(pace.jobs, cores) * use_of_a_core) +
           real_wait_for(fault, pace) / pace.jobs;
}

Seconds cost_of(const std::vector<PlannedFault>& faults, const Pace& pace) {
    Seconds time{};
    for (const PlannedFault& fault : faults) time += cost_of(fault, pace);
    return time;
}

Seconds cost_of_confirmation(const Pace& pace) { return pace.start + pace.trial + pace.horizon; }

std::vector<TimeUse> time_uses(const std::vector<PlannedFault>& faults, const Pace& pace,
                               const ServiceTimes& services) {
    constexpr double least_share = 0.1;
    const Seconds total = cost_of(faults, pace);
    std::vector<TimeUse> uses;
    // Servers answer what a service asks, so their time counts with that of the services.
    const auto divide = [&](TimeUse::Purpose purpose, Seconds Pace::*part,
                            Elapsed ServiceTime::*cpu_time) {
        Pace without = pace;
        without.*part = std::min<Seconds>(pace.*part, Elapsed(1));
        const double share = 1 - cost_of(faults, without) / total;
        Seconds sum{};
        for (const auto& [service, time] : services) sum += time.*cpu_time;
        for (const auto& [service, time] : services)
            if (sum.count() > 0 && share * (time.*cpu_time / sum) >= least_share)
                uses.push_back({service, purpose, share * (time.*cpu_time / sum)});
    };
    if (total.count() == 0) return uses;
    divide(TimeUse::Purpose::starts, &Pace::start, &ServiceTime::start);
    if (!pace.is_real_time) divide(TimeUse::Purpose::timers, &Pace::horizon, &ServiceTime::idle);
    std::ranges::stable_sort(uses, std::greater(), &TimeUse::share);
    return uses;
}

Seconds Forecast::total() const {
    Seconds sum{};
    for (const auto& [name, part] : parts_) sum += part.total;
    return sum;
}

Seconds Forecast::left_after(Seconds elapsed) const {
    Seconds done{};
    for (const auto& [name, part] : parts_) done += std::min(part.done, part.total);
    if (done >= total()) return {};
    // The first trials are not typical, so the model counts like a tenth of the run.
    const Seconds trust = total() / 10;
    return (total() - done) * ((elapsed + trust) / (done + trust));
}

}  // namespace redeliver::tester
