#include "explore/search/takeovers.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "explore/trial/trial.h"
#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"

namespace redeliver::explore {

namespace {

constexpr std::size_t most_wakings = 18;
constexpr std::size_t most_for_others = 24;

sim::Instant last_request_before(const Recording& recording, const Recording::Execution& call) {
    const auto last = std::ranges::find_last_if(recording.steps, [&](const sim::Step& step) {
        return step.number < call.next_step && step.actor == call.node &&
               step.as<sim::Sent>() != nullptr;
    });
    return last.empty() ? sim::Instant{} : last.front().at;
}

/// The lengths of the pause that end it just before a call of another process. That process may
/// have taken over the message, or only its lock, for another message.
std::set<Duration> wakings_in(const Recording& paused, const Recording::Execution& held,
                              Duration length) {
    using namespace std::chrono_literals;
    constexpr Duration head_start = 500ms;
    const auto time_of = [&](const Recording::Execution& each) {
        const sim::Step* const last = paused.find(each.next_step - 1);
        const sim::Step* const next = paused.find(each.next_step);
        return (next == nullptr ? last : next)->at;
    };
    std::set<Duration> wakings;
    std::map<sim::Subject, Duration> last_calls;
    // Another message may wait for the lock in a loop, so only the last time of each call counts.
    std::map<std::pair<sim::Subject, std::string>, Duration> of_others;
    for (const Recording::Execution& each : paused.executions) {
        if (each.node == held.node || each.next_step <= held.next_step) continue;
        const Duration time = time_of(each) - time_of(held);
        if (time >= length) continue;
        const Duration last = std::exchange(last_calls[each.message], time);
        const Duration waking = std::max((last + time) / 2, time - head_start);
        if (each.message != held.message) {
            of_others[{each.message, each.operation}] = waking;
        } else if (wakings.size() < most_wakings) {
            wakings.insert(waking);
            // A reaper finds the message with a query that names none, and takes it over at once.
            // The network decides which of two close calls arrives first, so try three moments.
            const Duration query = last_request_before(paused, each) - time_of(held);
            if (query > waking) wakings.insert({query, (query + time) / 2, time});
        }
    }
    wakings.insert_range(of_others | std::views::values | std::views::take(most_for_others));
    wakings.erase(Duration{});
    return wakings;
}

}  // namespace

std::vector<Attempt> takeovers_of(const Scenario& scenario, const std::vector<Message>& messages,
                                  const Recording& recording, std::uint64_t seed) {
    using namespace std::chrono_literals;
    const SystemKind& system = system_of(scenario);
    if (system.outline().script == nullptr) return {};
    const Duration timer =
        std::max(system.outline().longest_timer, system.thresholds(scenario).idle);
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
        for (const Duration waking : wakings_in(*paused.recording, held, length))
            attempts.push_back(pausing(waking));
    }
    return attempts;
}

}  // namespace redeliver::explore
