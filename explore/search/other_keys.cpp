#include "explore/search/other_keys.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "explore/trial/trial.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::explore {

namespace {

constexpr std::size_t most_candidates = 16;

/// The number of calls that different processes make for the two messages, if both arrive at once.
std::size_t calls_apart(TrialRunner& runner, const Scenario& scenario, const KeysApart& keys,
                        std::uint64_t seed) {
    std::vector<Message> two = {keys.messages[keys.pair.first], keys.messages[keys.pair.second]};
    two.back().at = two.front().at;
    const TrialResult result =
        runner.run(scenario, {.messages = two, .faults = {}}, seed, Level::everything);
    std::map<std::string, std::set<sim::NodeId>> nodes;
    for (const Recording::Execution& each : result.recording->executions)
        if (each.occurrence == 1) nodes[each.operation].insert(each.node);
    return static_cast<std::size_t>(
        std::ranges::count_if(nodes, [](const auto& each) { return each.second.size() > 1; }));
}

}  // namespace

std::optional<KeysApart> find_keys_apart(const Scenario& scenario, std::vector<Message> messages,
                                         std::uint64_t seed) {
    if (outline_of(scenario).script == nullptr) return {};
    std::vector<std::size_t> healthy;
    for (std::size_t at = 0; at < messages.size() && healthy.size() <= most_candidates; ++at)
        if (messages[at].content == model::Content::healthy) healthy.push_back(at);
    if (healthy.size() < 2) return {};

    std::vector<KeysApart> candidates;
    const std::uint32_t first_key = messages[healthy[0]].session;
    if (scenario.workload.messages.empty()) {
        for (std::uint32_t key = 1; key <= scenario.workload.sessions && key <= most_candidates;
             ++key) {
            messages[healthy[1]].session = key;
            if (key != first_key) candidates.push_back({messages, {healthy[0], healthy[1]}});
        }
    } else {
        for (const std::size_t at : healthy)
            if (messages[at].session != first_key)
                candidates.push_back({messages, {healthy[0], at}});
    }
    TrialRunner runner;
    std::optional<KeysApart> best;
    std::size_t most = 0;
    for (KeysApart& each : candidates)
        if (const std::size_t calls = calls_apart(runner, scenario, each, seed);
            !best || calls > most) {
            most = calls;
            best = std::move(each);
        }
    return best;
}

}  // namespace redeliver::explore
