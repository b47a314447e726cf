#include "explore/explain/side_effects.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <vector>

#include "scenarios/format/codec.h"
#include "sim/words.h"

namespace redeliver::explore {

namespace {

using Effect = Recording::Effect;

// A longer wait is harmful only if it exceeds both limits. An outbox, for example, raises a wait
// from 10 ms to a second, which is harmless.
constexpr std::int64_t most_wait_factor = 10;
constexpr Duration harmless_delay = 5s;

constexpr std::uint64_t most_compared_seeds = 5;
/// Each trial is recorded in full, so a large workload gets fewer seeds and only its first
/// messages.
constexpr std::size_t most_compared_messages = 2000;

/// A message's first effect of each kind, keyed by Effect::noun.
using Effects = std::map<std::string, Effect>;

/// The effects of one message, before and after the change.
struct Compared {
    Message message;
    Effects before;
    Effects after;
};

std::map<std::uint32_t, Effects> effects_in(TrialRunner& runner, const Case& trial) {
    const TrialResult result =
        runner.run(trial.scenario, trial.plan, trial.seed, Level::everything);
    std::map<std::uint32_t, Effects> by_message;
    for (const auto& [message, effects] : result.recording->effects)
        for (const Effect& effect : effects)
            by_message[sim::number_of(message)].emplace(effect.noun, effect);
    return by_message;
}

void compare(TrialRunner& runner, Case trial, const std::string& setting,
             std::vector<Compared>& all) {
    trial.scenario.faults.pinned.clear();
    auto before = effects_in(runner, trial);
    apply_setting(trial, setting);
    auto after = effects_in(runner, trial);
    for (const Message& message : trial.plan.messages)
        all.push_back(
            {message, std::move(before[message.number]), std::move(after[message.number])});
}

std::string longer_wait(const std::vector<Compared>& all) {
    std::map<std::string, Duration> before;
    std::map<std::string, Duration> after;
    for (const auto& [message, old_effects, new_effects] : all) {
        // The old waits include those of flaky messages. With a change that keeps the order,
        // healthy messages must wait as long as flaky ones.
        for (const auto& [noun, effect] : old_effects)
            before[noun] = std::max(before[noun], effect.at - message.at);
        if (message.content != model::Content::healthy) continue;
        for (const auto& [noun, effect] : new_effects)
            if (old_effects.contains(noun))
                after[noun] = std::max(after[noun], effect.at - message.at);
    }
    const auto rounded = [](Duration time) {
        using std::chrono::ceil;
        return sim::length(time < 2s ? ceil<std::chrono::milliseconds>(time)
                                     : ceil<std::chrono::seconds>(time));
    };
    for (const auto& [noun, wait] : after)
        if (wait > most_wait_factor * before[noun] && wait > before[noun] + harmless_delay)
            return fmt::format(
                "without any fault, a healthy message then waits {} for its {}, and not {}",
                rounded(wait), noun, rounded(before[noun]));
    return {};
}

/// Whether it matters that a message keeps one effect and loses the other.
bool belong_together(const Effect& kept, const Effect& lost, const Variation& change) {
    const auto is_guarded = [&](const Effect& each) {
        return std::ranges::count(change.guards, each.place) > 0;
    };
    // In a guarded table, the change is meant to skip later effects. For example, a cancelled order
    // gets no parcel.
    if (is_guarded(kept) || kept.place == lost.place) return false;
    // The change adds a branch that drops the message, and the author never planned for that.
    if (change.drops_messages) return true;
    // The message takes a branch that the story's author wrote. The loss then matters only if the
    // kept effect is an external call.
    return kept.is_call && !is_guarded(lost);
}

std::string half_done(const std::vector<Compared>& all, const Variation& change) {
    const auto happened_before = [&](const std::string& kept, const std::string& lost) {
        return std::ranges::any_of(all, [&](const Compared& each) {
            return each.message.content == model::Content::healthy && each.before.contains(kept) &&
                   !each.before.contains(lost);
        });
    };
    for (const Compared& each : all)
        for (const auto& [lost_noun, lost] : each.before) {
            if (each.after.contains(lost_noun) || each.message.content != model::Content::healthy)
                continue;
            for (const auto& [kept_noun, kept] : each.before)
                if (kept.at <= lost.at && each.after.contains(kept_noun) &&
                    belong_together(kept, lost, change) && !happened_before(kept_noun, lost_noun))
                    return fmt::format("a message then has its {}, but no {}", kept_noun,
                                       lost_noun);
        }
    return {};
}

}  // namespace

SideEffects side_effects_of(TrialRunner& runner, const Scenario& story, const Case& broken,
                            const Variation& change) {
    if (outline_of(story).handler_steps.empty()) return {};
    std::vector<Compared> all;
    Case trial;
    trial.scenario = story;
    for (trial.seed = 1; trial.seed <= most_compared_seeds && all.size() < most_compared_messages;
         ++trial.seed) {
        trial.plan.messages = draw_messages(story, trial.seed);
        trial.plan.messages.resize(std::min(trial.plan.messages.size(), most_compared_messages));
        compare(runner, trial, change.setting, all);
    }
    std::string wait = longer_wait(all);
    // Compare the case too: a branch that the change adds may run only with its race or its fault.
    if (change.drops_messages ||
        (broken.plan.faults.empty() && broken.plan.messages.size() <= most_compared_messages))
        compare(runner, broken, change.setting, all);
    return {std::move(wait), half_done(all, change)};
}

}  // namespace redeliver::explore
