#include "explore/search/late_calls.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "explore/search/other_keys.h"
#include "explore/trial/site.h"
#include "explore/trial/trial.h"
#include "model/subjects.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::explore {

namespace {

using namespace std::chrono_literals;

/// Less than the shortest timeout of a client, which would send the call again.
constexpr Duration longest_delay = 900ms;
constexpr std::size_t most_arrivals = 8;

/// The shorter delays that let the slow call arrive just before another call to its server. Until
/// it arrives, a shorter delay gives the same trial, so the times of `delayed` hold.
std::set<Duration> shorter_delays_in(const Recording& delayed, sim::OperationKind operation,
                                     sim::Subject subject, sim::Instant poll) {
    std::vector<Site> sites = all_sites_of(delayed);
    std::erase_if(sites, [](const Site& site) { return site.applied == sim::no_step; });
    const auto slow = std::ranges::find_if(sites, [&](const Site& site) {
        return site.address.operation == operation && site.address.subject == subject;
    });
    if (slow == sites.end()) return {};
    const sim::Instant arrival = delayed.find(slow->applied)->at;
    std::set<Duration> delays;
    std::set<sim::OperationKind> seen;
    for (const Site& site : sites) {
        const sim::Instant sent = delayed.find(site.begun)->at;
        if (site.server == slow->server && sent > poll && sent < arrival &&
            delays.size() < most_arrivals && seen.insert(site.address.operation).second)
            delays.insert(longest_delay - (arrival - sent));
    }
    std::erase_if(delays, [](Duration delay) { return delay <= 0s; });
    return delays;
}

}  // namespace

std::vector<Attempt> late_calls_of(const Scenario& scenario, const std::vector<Message>& messages,
                                   const Recording& recording, std::uint64_t seed) {
    if (outline_of(scenario).script == nullptr || messages.size() < 2) return {};
    std::vector<Message> sorted = messages;
    std::ranges::stable_sort(sorted, {}, &Message::at);
    const KeysApart two =
        find_keys_apart(scenario, sorted, seed).value_or(KeysApart{sorted, {0, 1}});
    const Message& slow = two.messages[two.pair.first];

    // By server and operation: how long after its arrival the slow message calls, and when a loop
    // polls.
    std::map<std::pair<sim::NodeId, sim::OperationKind>, Duration> calls;
    std::map<sim::NodeId, std::map<sim::OperationKind, sim::Instant>> polls;
    sim::Subject subject = sim::Subject::none;
    for (const Site& site : all_sites_of(recording)) {
        if (site.applied == sim::no_step) continue;
        const sim::Instant at = recording.find(site.begun)->at;
        if (!model::is_run(site.address.subject)) {
            // A poll after all other messages leaves room to move the two.
            if (at > sorted.back().at + 1s)
                polls[site.server].try_emplace(site.address.operation, at);
        } else if (sim::number_of(site.address.subject) == slow.number) {
            subject = site.address.subject;
            calls.try_emplace({site.server, site.address.operation}, at - slow.at);
        }
    }

    std::vector<Attempt> attempts;
    TrialRunner runner;
    const auto add = [&](sim::OperationKind call, Duration after, sim::Instant poll, Duration gap) {
        const auto delaying = [&](Duration delay) {
            Attempt attempt{.seed = seed, .plan = {.messages = two.messages, .faults = {}}};
            const sim::Instant first = std::max(poll - after - 200ms, slow.at);
            attempt.plan.messages[two.pair.first].at = first;
            attempt.plan.messages[two.pair.second].at = first + gap;
            std::ranges::stable_sort(attempt.plan.messages, {}, &Message::at);
            sim::Fault& fault = attempt.plan.faults.emplace_back();
            fault.when = sim::AtStep{recording.operations[call], recording.text(subject)};
            // It delays this request alone.
            fault.what = sim::Latency{.by = delay, .lasts = 1ms};
            return attempt;
        };
        attempts.push_back(delaying(longest_delay));
        const TrialResult delayed =
            runner.run(scenario, attempts.back().plan, seed, Level::everything);
        for (const Duration delay :
             shorter_delays_in(*delayed.recording, call, subject, poll - 100ms))
            attempts.push_back(delaying(delay));
    };
    for (const auto& [call, after] : calls)
        for (const sim::Instant poll : polls[call.first] | std::views::values)
            // On one connection the second message cannot overtake, so it also comes first.
            for (const Duration gap : {50ms, -50ms}) add(call.second, after, poll, gap);
    return attempts;
}

}  // namespace redeliver::explore
