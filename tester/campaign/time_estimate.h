#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tester/durations.h"
#include "tester/evidence/plan.h"
#include "tester/evidence/service_time.h"

namespace redeliver::tester {

using Seconds = std::chrono::duration<double>;

/// What the trials without faults have taken on this machine.
struct Pace {
    /// One start of all processes together, and how many they are.
    Seconds start{};
    std::size_t processes = 1;
    /// The quickest trial.
    Seconds trial{};
    /// What a whole horizon adds to it. Only an application waits for one.
    Seconds horizon{};
    std::uint32_t jobs = 1;
    bool keeps_processes = true;
    /// Whether a trial that has finished may leave its horizon to a shared wait.
    bool shares_horizon = true;
    /// With --restart: a process may exit at any error.
    bool restarts_at_errors = false;
    /// Whether the workers keep the machine's clock, so that each wait takes its whole length.
    bool is_real_time = false;
    /// What a job library then takes to notice that a worker has died.
    Seconds recovery{};
};

/// The real time that a fault's trial adds to a run, if it finds nothing.
Seconds cost_of(const PlannedFault& fault, const Pace& pace);
Seconds cost_of(const std::vector<PlannedFault>& faults, const Pace& pace);

/// New processes, and a horizon that nothing shortens.
Seconds cost_of_confirmation(const Pace& pace);

/// What one service adds to the estimate.
struct TimeUse {
    enum class Purpose : std::uint8_t { starts, timers };
    std::string service = {};
    Purpose purpose = Purpose::starts;
    /// From 0 to 1.
    double share = 0;
};

/// The larger ones, and the largest first.
std::vector<TimeUse> time_uses(const std::vector<PlannedFault>& faults, const Pace& pace,
                               const ServiceTimes& services);

/// What a run prints before its first fault.
struct Estimate {
    std::size_t trials = 0;
    /// They are a sample, and for later operations of a flow only a guess.
    bool is_sample = false;
    bool is_rough = false;
    Seconds time{};
    /// An option that would halve the time, and what it gives up. It may be empty.
    std::string advice = {};
    std::vector<TimeUse> uses = {};
};

/// The time that is left: the cost of the remaining trials, corrected by what the others have
/// really taken. The parts of a run are the operations of its flows, or one without a name.
class Forecast {
public:
    void set_total(const std::string& part, Seconds cost) { parts_[part].total = cost; }
    void set_done(const std::string& part, Seconds cost) { parts_[part].done = cost; }
    Seconds total() const;

    /// The first fault comes now.
    void start() { began_ = real_now(); }
    bool has_started() const { return began_.has_value(); }
    Seconds left() const { return left_after(real_now() - began_.value_or(real_now())); }
    Seconds left_after(Seconds elapsed) const;

private:
    struct Part {
        Seconds total{};
        Seconds done{};
    };

    std::map<std::string, Part> parts_;
    std::optional<Moment> began_;
};

}  // namespace redeliver::tester
