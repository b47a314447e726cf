#include "scenarios/story/load.h"

#include <algorithm>
#include <limits>

#include "scenarios/story/system_kind.h"
#include "sim/choices.h"

namespace redeliver::scenarios {

namespace {

constexpr std::uint64_t few_messages = 100;
constexpr Duration soon_gone = std::chrono::minutes{10};
/// The most rows that the republisher handles in one poll. See housekeeping.cpp.
constexpr std::uint64_t rows_per_poll = 100;

Duration coming_of(const Workload& workload) {
    if (workload.arrivals.are_given()) return end_of(workload.arrivals);
    const auto [first, last] = std::ranges::minmax_element(workload.messages, {}, &Message::at);
    if (first == workload.messages.end()) return workload.span;
    return std::max(last->at - first->at, workload.runs > 0 ? workload.span : Duration{0});
}

std::uint64_t republished_in(Duration backlog, const Republisher& policy) {
    const bool heeds_none =
        policy.republish == Republish::by_age || policy.republish == Republish::unfinished_by_age;
    if (!heeds_none || backlog <= policy.age) return 0;
    return rows_per_poll * static_cast<std::uint64_t>((backlog - policy.age) / policy.interval);
}

/// Returns `time * by / divided_by`, capped so that it does not overflow a Duration.
Duration scaled(Duration time, std::uint64_t by, std::uint64_t divided_by) {
    const sim::Wide product =
        static_cast<sim::Wide>(static_cast<std::uint64_t>(time.count())) * by / divided_by;
    const sim::Wide longest = static_cast<std::uint64_t>(Duration::max().count() / 4);
    return Duration{static_cast<std::int64_t>(std::min(product, longest))};
}

/// Whether, with this deduplication strategy, a worker processes a duplicate while the original is
/// still in progress.
bool works_on_all_that_comes(Deduplicate policy) {
    switch (policy) {
    case Deduplicate::unique_reply:
    case Deduplicate::check_then_insert:
    case Deduplicate::none:
    case Deduplicate::processed_messages:
    case Deduplicate::processed_before:
    case Deduplicate::processed_after: return true;
    default: return false;
    }
}

}  // namespace

bool Load::is_too_much() const { return messages >= few_messages && work > coming + soon_gone; }

std::uint64_t Load::handlers_needed() const {
    const auto time = static_cast<std::uint64_t>(std::max(coming, Duration{1}).count());
    const sim::Wide all =
        static_cast<sim::Wide>(static_cast<std::uint64_t>(work.count())) * handlers;
    return static_cast<std::uint64_t>((all + time - 1) / time);
}

Load load_of(const Scenario& scenario) {
    const Worker& worker = scenario.system.worker;
    Load load{.messages = message_count(scenario.workload),
              .coming = coming_of(scenario.workload),
              .handlers = std::uint64_t{worker.count} * worker.concurrency};
    if (scenario.kind != nullptr) {
        if (std::optional<Capacity> capacity = scenario.kind->capacity(scenario)) {
            load.handlers = std::max<std::uint64_t>(capacity->at_a_time, 1);
            load.work = scaled(capacity->mean_work_time, load.messages, load.handlers);
            load.setting = std::move(capacity->setting);
        }
        return load;
    }
    load.work = scaled(worker.work_time.mean(), load.messages, load.handlers);
    load.republished = republished_in(load.work, scenario.system.republisher);
    return load;
}

std::uint32_t republished_while_worked_on(const Scenario& scenario) {
    const Republisher& republisher = scenario.system.republisher;
    const Worker& worker = scenario.system.worker;
    const bool heeds_work = republisher.republish == Republish::never ||
                            republisher.republish == Republish::by_age_when_read;
    if (scenario.kind != nullptr || heeds_work || !works_on_all_that_comes(worker.deduplicate))
        return 0;
    constexpr std::uint32_t thousand = 1'000;
    constexpr std::uint64_t step = std::numeric_limits<std::uint64_t>::max() / thousand;
    // `sample` grows with its argument, so the loop walks the quantiles from the top.
    std::uint32_t longer = 0;
    while (longer < thousand &&
           worker.work_time.sample(step * (thousand - longer) - step / 2) > republisher.age)
        ++longer;
    return longer;
}

}  // namespace redeliver::scenarios
