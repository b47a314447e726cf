#include "tester/campaign/state/request_profile.h"

#include <algorithm>

namespace redeliver::tester {

std::multiset<std::string> executed_steps(const Record& record) {
    using Kind = Event::Kind;
    std::multiset<std::string> names;
    for (const Event& event : record.events)
        if (event.kind == Kind::asked || event.kind == Kind::delivered ||
            event.kind == Kind::acknowledged)
            names.insert(event.service + " " + event.what);
    for (const auto& [step, traits] : record.traits)
        if (traits.is_routine) names.extract(step.service + " " + step.command);
    return names;
}

void RequestProfile::learn(const std::vector<const Record*>& baselines) {
    for (const Record* const baseline : baselines) {
        const std::multiset<std::string> steps = executed_steps(*baseline);
        // A fresh process may load something once.
        if (steps_.empty() || std::ranges::includes(steps_, steps)) steps_ = steps;
        if (const auto& writes = baseline->application.value().writes) shapes_.learn(*writes);
    }
    for (const Record* const baseline : baselines)
        if (const auto& writes = baseline->application.value().writes)
            final_shapes_.merge(shapes_.of(*writes));
}

void RequestProfile::learn_timers(const TimerCounts& counts) {
    for (const auto& [service, count] : counts) {
        auto& most = timers_[service];
        most = {std::max(most[0], count[0]), std::max(most[1], count[1])};
    }
}

bool RequestProfile::has_all_steps(const Record& trial) const {
    return std::ranges::includes(executed_steps(trial), steps_);
}

bool RequestProfile::has_new_timer(const TimerCounts& counts) const {
    return std::ranges::any_of(counts, [&](const auto& each) {
        const auto most = timers_.find(each.first);
        return most == timers_.end() || each.second[0] > most->second[0] ||
               each.second[1] > most->second[1];
    });
}

}  // namespace redeliver::tester
