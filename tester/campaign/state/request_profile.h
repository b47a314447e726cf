#pragma once

#include <array>
#include <limits>

#include "tester/campaign/state/data_shapes.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

/// For each service: how many threads sleep for longer than `timing::retry_timer`, and how many for
/// longer than `timing::long_timer`.
using TimerCounts = std::map<std::string, std::array<std::size_t, 2>>;

/// The requests, deliveries and acknowledgements of a trial, each with its service.
std::multiset<std::string> executed_steps(const Record& record);

/// What a finished request looks like in the baselines: its steps, the shapes of its data and the
/// timers that it leaves. A trial that has all of these can shorten its horizon.
class RequestProfile {
public:
    void learn(const std::vector<const Record*>& baselines);
    void learn_timers(const TimerCounts& counts);

    std::size_t step_count() const { return steps_.size(); }
    bool has_all_steps(const Record& trial) const;
    const DataShapes& shapes() const { return shapes_; }
    bool has_shape(const std::string& shape) const { return final_shapes_.contains(shape); }
    bool has_new_timer(const TimerCounts& counts) const;

    /// A request may go differently right after another one, as behind a cache or a rate limit.
    /// A trial then goes on for so many jumps after its work.
    static constexpr int whole_horizon = std::numeric_limits<int>::max();
    int jumps_of_pause = 0;

private:
    std::multiset<std::string> steps_;
    DataShapes shapes_;
    std::set<std::string> final_shapes_;
    TimerCounts timers_;
};

}  // namespace redeliver::tester
