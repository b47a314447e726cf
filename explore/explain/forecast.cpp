#include "explore/explain/forecast.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "explore/explain/effects.h"
#include "explore/search/campaign.h"
#include "explore/shrink/breakage.h"
#include "scenarios/format/codec.h"
#include "scenarios/story/plan.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

/// Up to this many messages, summed over all trials, a run counts as quick.
constexpr std::uint64_t soon_done = 2'000'000;
constexpr std::uint32_t sampled_messages = 200;

/// The number of messages kept for the search for guards (defaults that a story relies on). It is
/// small because that search takes hundreds of trials.
constexpr std::uint32_t guarded_messages = 40;
constexpr std::uint64_t sampled_events = 200'000;
constexpr std::chrono::milliseconds sampling{20};

std::uint64_t messages_in(const scenarios::Scenario& story) {
    return std::max<std::uint64_t>(message_count(story.workload), 1);
}

/// Returns the story shortened to about `messages` messages, which arrive at the same rate.
scenarios::Scenario beginning_of(scenarios::Scenario story, std::uint32_t messages) {
    scenarios::Workload& workload = story.workload;
    if (workload.arrivals.are_given()) {
        workload.messages = draw_messages(story, 1);  // Keeps their given contents.
        workload.arrivals = {};
        workload.poison = workload.killers = workload.flaky = workload.duplicates = 0;
    }
    if (workload.messages.size() > messages) workload.messages.resize(messages);
    if (workload.runs <= messages) return story;
    workload.span = workload.span * messages / workload.runs;
    for (std::uint32_t* const some :
         {&workload.poison, &workload.killers, &workload.flaky, &workload.duplicates})
        *some = static_cast<std::uint32_t>(std::uint64_t{*some} * messages / workload.runs);
    workload.runs = messages;
    return story;
}

/// Returns a copy of the story so small that hundreds of trials take a second or two. The workers
/// are capped too, because with so few messages the extra ones would only poll.
scenarios::Scenario smallest_part_of(const scenarios::Scenario& story) {
    scenarios::Scenario part = beginning_of(story, guarded_messages);
    scenarios::Worker& worker = part.system.worker;
    if (part.faults.pinned.empty()) worker.count = std::min(worker.count, guarded_messages);
    worker.concurrency = std::min(worker.concurrency, guarded_messages);
    return part;
}

/// Whether the full story also violates the promise without the guards, which are default settings
/// that it relies on. Tries only a few seeds.
bool breaks_without(const Guards& guards, scenarios::Scenario story, std::uint64_t first_seed,
                    std::uint64_t seeds) {
    constexpr std::uint64_t messages_tried = 4'000;
    seeds = std::min(seeds, std::max<std::uint64_t>(messages_tried / messages_in(story), 1));
    TrialRunner runner;
    try {
        for (const std::string& setting : guards.taken_away) apply_setting(story, setting);
        const scenarios::AddressBook book = survey(runner, story);
        for (std::uint64_t seed = first_seed; seed < first_seed + seeds; ++seed) {
            const auto result = runner.run(story, expand(story, book, seed), seed, Level::ledger);
            if (verdict_of(result, guards.promise).holds == properties::Holds::violated)
                return true;
        }
    } catch (const sim::PlanError&) {
        return false;
    }
    return false;
}

double seconds_of_trial(const scenarios::Scenario& sample) {
    TrialRunner runner;
    const CappedTrials capped(runner, sampled_events);
    std::uint64_t trials = 0;
    std::chrono::duration<double> taken{};
    try {
        const scenarios::AddressBook book = survey(runner, sample);
        const auto began = std::chrono::steady_clock::now();
        for (; taken < sampling; taken = std::chrono::steady_clock::now() - began) {
            ++trials;
            runner.run(sample, expand(sample, book, trials), trials, Level::ledger);
        }
    } catch (const sim::PlanError&) {
        return 0;  // The real run reports the invalid fault plan.
    }
    return taken.count() / static_cast<double>(trials);
}

/// Drops the value of a long `name=value` setting, such as a measured distribution with thousands
/// of numbers.
std::string without_long_value(std::string setting) {
    constexpr std::size_t longest = 80;
    if (setting.size() > longest) setting.erase(setting.find('='));
    return setting;
}

}  // namespace

double seconds_for(const scenarios::Scenario& story, std::uint64_t seeds) {
    if (messages_in(story) <= soon_done / seeds) return 0;
    const scenarios::Scenario sample = beginning_of(story, sampled_messages);
    double seconds = seconds_of_trial(sample);
    // Extrapolate from two sample sizes. A trial has a fixed cost, such as a cluster's idle polls,
    // so only the difference between the samples is scaled up.
    if (messages_in(story) > messages_in(sample)) {
        const scenarios::Scenario larger = beginning_of(story, 10 * sampled_messages);
        const auto more_messages = [&](const scenarios::Scenario& of) {
            return static_cast<double>(messages_in(of) - messages_in(sample));
        };
        seconds += std::max(seconds_of_trial(larger) - seconds, 0.0) * more_messages(story) /
                   more_messages(larger);
    }
    return seconds * static_cast<double>(seeds);
}

std::vector<std::string> without_effect(const scenarios::Scenario& story, std::uint64_t first_seed,
                                        std::uint64_t seeds) {
    std::vector<std::string> settings =
        settings_without_effect(story, smallest_part_of(story), first_seed, seeds);
    for (std::string& setting : settings) setting = without_long_value(std::move(setting));
    return settings;
}

std::optional<Guards> guards_of(const scenarios::Scenario& story, std::uint64_t first_seed,
                                std::uint64_t seeds,
                                const std::function<bool(std::string_view path)>& is_written) {
    // Skip very large stories, because confirming the guards takes two more trials of the whole
    // story.
    if (messages_in(story) > soon_done / 10) return {};
    if (messages_in(story) <= guarded_messages)
        return find_guards(story, first_seed, seeds, is_written);
    auto guards = find_guards(smallest_part_of(story), first_seed, seeds, is_written);
    if (guards && !breaks_without(*guards, story, first_seed, seeds)) return {};
    return guards;
}

}  // namespace redeliver::explore
