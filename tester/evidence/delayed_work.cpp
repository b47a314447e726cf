#include "tester/evidence/delayed_work.h"

#include <map>
#include "tester/durations.h"

namespace redeliver::tester {

std::vector<std::pair<Step, const Event*>> timed_steps(const Record& baseline) {
    std::multimap<std::string, Step> waiting;
    for (const Step& step : baseline.steps) waiting.emplace(step.name(), step);
    std::vector<std::pair<Step, const Event*>> steps;
    for (const Event& event : baseline.events) {
        const std::string name = Step{.command = event.what, .service = event.service}.name();
        if (event.connection != 0 && waiting.contains(name))
            steps.emplace_back(waiting.extract(waiting.lower_bound(name)).mapped(), &event);
    }
    return steps;
}

std::optional<DelayedWork> delayed_work_in(const Record& baseline) {
    std::chrono::microseconds last{0};
    for (const Event& event : baseline.events)
        if (event.kind == Event::Kind::published || event.kind == Event::Kind::stopped)
            last = event.at;
    std::optional<DelayedWork> longest;
    for (const auto& [step, event] : timed_steps(baseline)) {
        if (event->at <= last || !baseline.traits.contains(step)) continue;
        const StepTraits& traits = baseline.traits.at(step);
        // A commit by timer is no work.
        if (traits.settles || traits.is_routine) continue;
        const auto delay =
            std::chrono::floor<Milliseconds>(event->at - std::exchange(last, event->at));
        if (delay < (traits.is_late ? timing::least_polled_delay : timing::least_delay)) continue;
        const bool is_fetched = traits.is_late || traits.is_fetch || traits.is_for_broker;
        if (!longest ||
            std::pair(!is_fetched, delay) > std::pair(!longest->is_fetched, longest->delay))
            longest = {delay, step, is_fetched, std::chrono::floor<Milliseconds>(last) - delay};
    }
    return longest;
}

std::optional<Milliseconds> middle_of_wait_in(const Record& baseline) {
    const std::optional<DelayedWork> work = delayed_work_in(baseline);
    const bool is_scheduled = baseline.application && baseline.application->is_scheduled;
    if (!work || work->delay < timing::long_wait || is_scheduled) return {};
    return work->began + work->delay / 2;
}

}  // namespace redeliver::tester
