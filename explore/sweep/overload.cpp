#include "explore/sweep/overload.h"

#include <algorithm>
#include <array>
#include <functional>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "explore/sweep/measurement.h"

namespace redeliver::explore {

namespace {

/// Trials of an overloaded system are still run if they have at most this many messages in total.
constexpr std::uint64_t soon_tried = 1'000'000;

/// The number of messages that a default sweep aims to simulate, over all its trials.
constexpr std::uint64_t messages_at_leisure = 200'000;
constexpr std::uint64_t least_seeds = 3;
/// With this many messages, one trial says as much as many small ones, so one seed is enough.
constexpr std::uint64_t telling_messages = 10'000;

constexpr std::array<std::string_view, 5> load_settings = {
    "worker.count", "worker.concurrency", "worker.work_time", "workload", "republisher"};

/// The settings of a combination whose paths `are_meant` accepts.
std::vector<std::string> settings_that(const std::function<bool(std::string_view path)>& are_meant,
                                       const Grid& grid, std::size_t combination) {
    std::vector<std::string> settings = grid.settings(combination);
    std::erase_if(settings, [&](const std::string& each) {
        return !are_meant(std::string_view{each}.substr(0, each.find('=')));
    });
    return settings;
}

}  // namespace

SweptMessages messages_of(const Grid& grid) {
    const auto is_workload = [](std::string_view path) { return path.starts_with("workload"); };
    std::map<std::vector<std::string>, std::uint64_t> known;
    SweptMessages messages{.least = std::numeric_limits<std::uint64_t>::max()};
    for (std::size_t at = 0; at < grid.size(); ++at) {
        std::vector<std::string> settings = settings_that(is_workload, grid, at);
        auto found = known.find(settings);
        if (found == known.end()) {
            const std::uint64_t count =
                message_count(settings.empty() ? grid.story() : grid.story_with(grid.settings(at)));
            found = known.emplace(std::move(settings), count).first;
        }
        messages.least = std::min(messages.least, found->second);
        messages.most = std::max(messages.most, found->second);
        messages.in_all += found->second;
    }
    return messages;
}

std::uint64_t usual_seeds(const Grid& grid) {
    const SweptMessages messages = messages_of(grid);
    const std::uint64_t least = messages.most < telling_messages ? least_seeds : 1;
    return std::min<std::uint64_t>(std::max(messages_at_leisure / messages.in_all, least),
                                   grid.story().seeds);
}

bool spares_trials(const Load& load, std::uint64_t trials) {
    return load.is_too_much() && load.messages + load.republished > soon_tried / trials;
}

bool bears_on_load(const Scenario& story, std::string_view path) {
    // A system other than chat computes its capacity in its own code, so any setting may matter.
    if (story.kind != nullptr) return true;
    if (path.starts_with("system.")) path.remove_prefix(7);
    return std::ranges::any_of(load_settings, [&](std::string_view setting) {
        return path == setting || (path.starts_with(setting) && path[setting.size()] == '.');
    });
}

std::map<std::size_t, Overload> overloads_of(const Grid& grid, std::uint64_t seeds,
                                             Sparing sparing) {
    std::map<std::size_t, Overload> all;
    // Cache the load by the settings that affect it, since many combinations share those.
    std::map<std::vector<std::string>, Load> known;
    for (std::size_t at = 0; at < grid.size(); ++at) {
        const std::vector<std::string> settings = settings_that(
            [&](std::string_view path) { return bears_on_load(grid.story(), path); }, grid, at);
        const auto found = known.find(settings);
        const Load load =
            found != known.end()
                ? found->second
                : known.emplace(settings, load_of(grid.story_with(settings))).first->second;
        if (!load.is_too_much()) continue;
        const bool is_spared =
            sparing == Sparing::allowed && spares_trials(load, seeds * grid.size());
        all[at] = {.load = load, .is_tried = !is_spared};
    }
    return all;
}

}  // namespace redeliver::explore
