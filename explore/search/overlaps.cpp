#include "explore/search/overlaps.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "explore/search/late_calls.h"
#include "explore/search/other_keys.h"
#include "explore/search/takeovers.h"
#include "model/subjects.h"
#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"

namespace redeliver::explore {

namespace {

constexpr std::size_t most_pairs = 100;
constexpr std::size_t most_gaps = 8;
constexpr std::string_view take_lock = "SET NX";
/// At one gap, the network's latency and the work times decide who is first, so each gap gets
/// several seeds, and more if there are few gaps and pairs.
constexpr std::size_t fewest_seeds = 4;
constexpr std::size_t fewest_trials = 128;

/// The gaps between two arrivals that make a shared operation of one message coincide with a shared
/// operation of the other. An operation is shared if it uses rows that both messages use.
std::set<Duration> gaps_in(const Recording& recording, const std::vector<std::string>& shared) {
    std::map<sim::Subject, std::vector<sim::Instant>> times;
    for (const sim::Step& step : recording.steps)
        if (const auto* const sent = step.as<sim::Sent>();
            sent != nullptr && model::is_run(step.subject) &&
            std::ranges::count(shared, recording.operations[sent->operation]) > 0)
            times[step.subject].push_back(step.at);
    std::set<Duration> gaps = {Duration{}};
    if (times.empty()) return gaps;
    const auto& busiest = std::ranges::max_element(times, {}, [](const auto& each) {
                              return each.second.size();
                          })->second;
    for (std::size_t later = 1; later < busiest.size(); ++later)
        for (std::size_t earlier = 0; earlier < later && gaps.size() < most_gaps; ++earlier)
            gaps.insert(
                std::chrono::floor<std::chrono::milliseconds>(busiest[later] - busiest[earlier]));
    return gaps;
}

/// The positions of each message and of the next one in its session.
std::vector<std::pair<std::size_t, std::size_t>> pairs_in(const std::vector<Message>& messages) {
    std::vector<std::pair<std::size_t, std::size_t>> pairs;
    std::map<std::uint32_t, std::size_t> last;
    for (std::size_t at = 0; at < messages.size() && pairs.size() < most_pairs; ++at)
        if (const auto [earlier, is_first] = last.try_emplace(messages[at].session, at); !is_first)
            pairs.emplace_back(std::exchange(earlier->second, at), at);
    return pairs;
}

/// Adds trials in which a lock expires while it is held. The pair's first message pauses before one
/// of the steps after taking the lock, and the second arrives just as the lock expires. A pause
/// alone may show nothing, because the waiting message need not retry before the holder wakes up.
void add_expired_locks(const Attempt& overlap, std::pair<std::size_t, std::size_t> pair,
                       const Recording& recording, Duration expiry,
                       std::vector<Attempt>& attempts) {
    using namespace std::chrono_literals;
    const Message& holder = overlap.plan.messages[pair.first];
    std::set<std::string> seen;
    bool has_lock = false;
    for (const Recording::Execution& each : recording.executions) {
        if (sim::number_of(each.message) != holder.number) continue;
        if (has_lock && seen.insert(each.operation).second)
            // The holder's own redelivery may compete for the lock, so two gaps are tiny.
            for (const Duration gap : {0ms, 2ms, 1000ms}) {
                Attempt& attempt = attempts.emplace_back(overlap);
                attempt.plan.messages[pair.second].at = holder.at + expiry + gap;
                std::ranges::stable_sort(attempt.plan.messages, {}, &Message::at);
                sim::Fault& pause = attempt.plan.faults.emplace_back();
                pause.when = sim::AtStep{each.operation, recording.text(each.message)};
                pause.what = sim::Pause{expiry + 5s};
            }
        has_lock |= each.request == take_lock;
    }
}

/// Adds trials in which the second message of each pair arrives just after the first.
void add_overlaps(const Scenario& scenario, const std::vector<Message>& messages,
                  const std::vector<std::pair<std::size_t, std::size_t>>& pairs,
                  const Recording& recording, std::uint64_t seed, std::vector<Attempt>& attempts) {
    const std::vector<std::string>& shared = outline_of(scenario).shared_operations;
    if (shared.empty() || pairs.empty()) return;
    const std::set<Duration> gaps = gaps_in(recording, shared);
    const std::size_t seeds = std::max(fewest_seeds, fewest_trials / (pairs.size() * gaps.size()));
    for (std::size_t round = 0; round < seeds; ++round)
        for (const auto& [first, second] : pairs)
            for (const Duration gap : gaps) {
                Attempt& attempt = attempts.emplace_back(
                    Attempt{.seed = seed + round, .plan = {.messages = messages, .faults = {}}});
                attempt.plan.messages[second].at = messages[first].at + gap;
            }
    const Duration expiry = outline_of(scenario).longest_timer;
    if (expiry > Duration{} && std::ranges::count(shared, take_lock) > 0)
        for (std::size_t round = 0; round < fewest_seeds; ++round)
            add_expired_locks({.seed = seed + round, .plan = {.messages = messages, .faults = {}}},
                              pairs.front(), recording, expiry, attempts);
}

}  // namespace

std::vector<Attempt> overlaps_of(const Scenario& scenario, const std::vector<Message>& messages,
                                 const Recording& recording, std::uint64_t seed) {
    std::vector<Attempt> attempts;
    std::vector<Message> sorted = messages;
    std::ranges::stable_sort(sorted, {}, &Message::at);
    if (const auto apart = find_keys_apart(scenario, sorted, seed))
        add_overlaps(scenario, apart->messages, {apart->pair}, recording, seed, attempts);
    // If no two generated messages share a session, make a pair. Another seed would have one.
    if (sorted.size() > 1 && pairs_in(sorted).empty() && scenario.workload.messages.empty())
        sorted[1].session = sorted[0].session;
    add_overlaps(scenario, sorted, pairs_in(sorted), recording, seed, attempts);
    std::ranges::move(late_calls_of(scenario, messages, recording, seed),
                      std::back_inserter(attempts));
    std::ranges::move(takeovers_of(scenario, messages, recording, seed),
                      std::back_inserter(attempts));
    return attempts;
}

}  // namespace redeliver::explore
