#include "explore/search/overlaps.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "scenarios/story/system_kind.h"
#include "sim/happenings.h"

namespace redeliver::scenarios {

namespace {

constexpr std::size_t most_pairs = 100;
constexpr std::size_t most_gaps = 8;
/// At one gap, the network's latency and the work times decide who is first, so each gap gets
/// several seeds, and more if there are few gaps and pairs.
constexpr std::size_t fewest_seeds = 4;
constexpr std::size_t fewest_trials = 128;

/// The gaps between two arrivals at which one shared operation of each message comes at once.
std::set<Duration> gaps_in(const Recording& recording, const std::vector<std::string>& shared) {
    std::map<sim::Subject, std::vector<sim::Instant>> times;
    for (const sim::Step& step : recording.steps)
        if (const auto* const sent = step.as<sim::Sent>();
            sent != nullptr &&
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

}  // namespace

std::vector<Attempt> overlaps_of(const Scenario& scenario, std::vector<Message> messages,
                                 const Recording& recording, std::uint64_t seed) {
    const std::vector<std::string> shared = system_of(scenario).shared_operations();
    if (shared.empty() || messages.size() < 2) return {};
    std::ranges::stable_sort(messages, {}, &Message::at);
    // Generated messages get their sessions at random, so another seed would have such a pair.
    if (pairs_in(messages).empty() && scenario.workload.messages.empty())
        messages[1].session = messages[0].session;
    const auto pairs = pairs_in(messages);
    if (pairs.empty()) return {};
    const std::set<Duration> gaps = gaps_in(recording, shared);
    const std::size_t seeds = std::max(fewest_seeds, fewest_trials / (pairs.size() * gaps.size()));
    std::vector<Attempt> attempts;
    for (std::size_t round = 0; round < seeds; ++round)
        for (const auto& [first, second] : pairs)
            for (const Duration gap : gaps) {
                Attempt& attempt = attempts.emplace_back(
                    Attempt{.seed = seed + round, .plan = {.messages = messages, .faults = {}}});
                attempt.plan.messages[second].at = messages[first].at + gap;
            }
    return attempts;
}

}  // namespace redeliver::scenarios
