#include "explore/search/takeovers.h"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <string>

#include "explore/trial/trial.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {

namespace {

constexpr std::size_t most_wakings = 12;

/// When the calls of other processes on the message begin, counted from the start of the pause.
std::set<Duration> calls_during(const Recording& paused, const Recording::Execution& held,
                                Duration length) {
    const auto time_of = [&](const Recording::Execution& each) {
        const sim::Step* const last = paused.find(each.next_step - 1);
        const sim::Step* const next = paused.find(each.next_step);
        return (next == nullptr ? last : next)->at;
    };
    std::set<Duration> times;
    for (const Recording::Execution& each : paused.executions)
        if (each.message == held.message && each.node != held.node &&
            each.next_step > held.next_step && time_of(each) - time_of(held) < length)
            times.insert(time_of(each) - time_of(held));
    return times;
}

}  // namespace

std::vector<Attempt> takeovers_of(const Scenario& scenario, const std::vector<Message>& messages,
                                  const Recording& recording, std::uint64_t seed) {
    using namespace std::chrono_literals;
    const SystemKind& system = system_of(scenario);
    if (system.script() == nullptr) return {};
    const Duration timer = std::max(system.longest_timer(), system.thresholds(scenario).idle);
    if (timer == 0s) return {};
    // Long enough for a second process to take over, and to finish.
    const Duration length = 2 * timer + 1min;
    std::vector<Attempt> attempts;
    std::set<std::string> seen;
    TrialRunner runner;
    for (const Recording::Execution& held : recording.executions) {
        if (!seen.insert(held.operation).second) continue;
        const auto pausing = [&](Duration time) {
            Attempt attempt{.seed = seed, .plan = {.messages = messages, .faults = {}}};
            sim::Fault& pause = attempt.plan.faults.emplace_back();
            pause.when = sim::AtStep{held.operation, recording.text(held.message), held.occurrence};
            pause.what = sim::Pause{time};
            return attempt;
        };
        const TrialResult paused =
            runner.run(scenario, pausing(length).plan, seed, Level::everything);
        // Until the process wakes up, a shorter pause gives the same trial. So these times hold.
        Duration last{};
        for (const Duration time :
             calls_during(*paused.recording, held, length) | std::views::take(most_wakings)) {
            constexpr Duration head_start = 500ms;
            const Duration waking = std::max((last + time) / 2, time - head_start);
            attempts.push_back(pausing(waking));
            last = time;
        }
    }
    return attempts;
}

}  // namespace redeliver::scenarios
