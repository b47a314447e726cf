#include "scenarios/chat/sizes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenarios/story/words.h"

namespace redeliver::scenarios {

std::vector<WordSetting> words_of_chat() {
    std::vector<WordSetting> all;
    const auto add = [&](std::string_view pointer, json::Words words) {
        std::string path(pointer.substr(std::string_view("/system/").size()));
        std::ranges::replace(path, '/', '.');
        all.push_back({std::move(path), {words.begin(), words.end()}});
    };
    // Add these server settings by hand. `policy_table()` lacks them, because no `Decided` step
    // records their use.
    add("/system/broker/appendfsync", json::words_of(Appendfsync{}));
    add("/system/database/synchronous_commit", json::words_of(SynchronousCommit{}));
    add("/system/database/replication", json::words_of(Replication{}));
    for (const PolicyInfo& policy : policy_table())
        if (policy.values.size() > 1) add(policy.path, policy.values);
    return all;
}

std::vector<std::string> small_chat(const Scenario& story) {
    // Three messages and three workers are enough for races between them.
    constexpr std::uint32_t few = 3;
    std::vector<std::string> settings;
    if (!story.faults.pinned.empty()) settings.emplace_back("faults.pinned=[]");
    settings.push_back(small_workload(story.workload, few));
    const auto at_most = [&](std::string_view path, std::uint32_t now, std::uint32_t most) {
        if (now > most) settings.push_back(fmt::format("{}={}", path, most));
    };
    at_most("worker.count", story.system.worker.count, few);
    at_most("worker.concurrency", story.system.worker.concurrency, few);
    at_most("gateway.count", story.system.gateway.count, 2);
    at_most("users.count", story.system.users.count, few);
    return settings;
}

std::vector<ActorGroup> actors_of_chat(const System& system, const Plan& plan) {
    std::uint32_t last_user = 1;
    for (const Message& message : plan.messages) last_user = std::max(last_user, message.user);
    return {{"worker", system.worker.name, system.worker.count, 1,
             [](Scenario& of, std::uint32_t count) { of.system.worker.count = count; }},
            {"gateway", system.gateway.name, system.gateway.count, 1,
             [](Scenario& of, std::uint32_t count) { of.system.gateway.count = count; }},
            {"user", system.users.name, system.users.count, last_user,
             [](Scenario& of, std::uint32_t count) { of.system.users.count = count; }},
            {"relay", system.relay.name, system.relay.count, 1,
             [](Scenario& of, std::uint32_t count) { of.system.relay.count = count; }}};
}

std::optional<std::string> why_chat_is_too_large(const Scenario& scenario, std::uint64_t seed) {
    struct Bound {
        std::string_view what;
        std::uint64_t found;
        std::uint64_t most;
        std::string_view setting;
    };
    const System& system = scenario.system;
    const bool has_relays = uses_outbox(system.gateway.publish);
    const std::array<Bound, 5> bounds = {
        {{"gateways", system.gateway.count, 1, "gateway.count"},
         {"workers", system.worker.count, 2, "worker.count"},
         {"users", system.users.count, 2, "users.count"},
         {"relays", has_relays ? system.relay.count : 0, 1, "relay.count"},
         {"messages", draw_messages(scenario, seed).size(), 2, "workload.runs"}}};
    for (const Bound& bound : bounds)
        if (bound.found > bound.most)
            return fmt::format(
                "found {} {}, allowed are {}: every order of more is too much to try; use a "
                "smaller "
                "story such as tiny, or --set {}={}",
                bound.found, bound.what, bound.most, bound.setting, bound.most);
    return {};
}

}  // namespace redeliver::scenarios
