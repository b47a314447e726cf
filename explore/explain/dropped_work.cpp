#include "explore/explain/dropped_work.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "explore/shrink/breakage.h"
#include "explore/trial/judgement.h"
#include "scenarios/format/codec.h"

namespace redeliver::explore {

namespace {

using properties::Holds;

constexpr std::uint32_t most_messages_in_turn = 3;

/// A change counts as dropping work only if it does so in this many trials, because timing alone
/// can make one trial skip a stale write. Trials that break the promise do not count, so a design
/// with a race may need many seeds.
constexpr std::size_t trials_that_must_agree = 3;
constexpr std::uint64_t most_seeds_in_turn = 20;

/// The event limit of one trial, so that a design that never comes to rest cannot hold up the
/// search.
constexpr std::uint64_t most_events_in_turn = 200'000;

/// How many effects a message has of each kind, keyed by Effect::noun.
using Counts = std::map<std::string, std::size_t>;

Counts effects_of(const TrialResult& result, std::uint32_t number) {
    Counts counts;
    for (const auto& [message, effects] : result.recording->effects)
        if (sim::number_of(message) == number)
            for (const Recording::Effect& effect : effects) ++counts[effect.noun];
    return counts;
}

/// A workload of healthy messages (not poison or flaky). Each arrives after the one before is
/// finished.
struct InTurn {
    std::uint32_t messages = 1;
    Duration gap{};
    std::uint64_t seed = 1;
    enum class Sessions : std::uint8_t { one, separate } sessions = Sessions::one;
};

TrialResult run_in_turn(TrialRunner& runner, Scenario story, const InTurn& load) {
    story.faults.pinned.clear();
    story.faults.random.clear();
    story.expect.checks.clear();
    Plan plan;
    for (std::uint32_t index = 0; index < load.messages; ++index)
        plan.messages.push_back({.number = index + 1,
                                 .session = load.sessions == InTurn::Sessions::one ? 1 : index + 1,
                                 .at = sim::at(100ms + index * load.gap)});
    story.workload = {.runs = 0, .messages = plan.messages};
    return runner.run(story, plan, load.seed, Level::everything);
}

/// Whether the change repairs any promise, not only the explained one. A write that breaks a
/// promise may be skipped, so such a trial does not show dropped work.
bool repairs_a_promise(const TrialResult& before, const TrialResult& after) {
    return std::ranges::any_of(before.verdicts, [&](const PromiseVerdict& each) {
        return each.verdict.holds == Holds::violated &&
               std::ranges::none_of(after.verdicts, [&](const PromiseVerdict& later) {
                   return later.name == each.name && later.verdict.holds == Holds::violated;
               });
    });
}

/// Describes the first effect that a message has in `before` but not in `after`, or returns "".
/// An effect may rightly disappear: it was a repeat, a step of an error path, or lost a race
/// between the handlers of one message. Such an effect also disappears when the message has a
/// session of its own, and is then ignored, unless the message has no effect left.
std::string first_loss(TrialRunner& runner, const Scenario& changed, InTurn load,
                       const TrialResult& before, const TrialResult& after) {
    load.sessions = InTurn::Sessions::separate;
    for (std::uint32_t number = 1; number <= load.messages; ++number) {
        Counts kept = effects_of(after, number);
        const bool has_nothing = kept.empty();
        for (const auto& [noun, count] : effects_of(before, number))
            if (kept[noun] < count && (has_nothing || effects_of(run_in_turn(runner, changed, load),
                                                                 number)[noun] >= count))
                return fmt::format("{} loses its {}, although nothing fails or overlaps",
                                   number == 1 ? "a message" : "a later message of a session",
                                   noun);
    }
    return {};
}

}  // namespace

std::string work_dropped_by(TrialRunner& runner, const Scenario& story, const std::string& setting,
                            std::string_view promise) {
    if (outline_of(story).handler_steps.empty()) return {};
    Scenario changed = story;
    apply_setting(changed, setting);
    const CappedTrials capped(runner, most_events_in_turn);
    const auto time_alone = [&](const Scenario& design) {
        return run_in_turn(runner, design, {}).end.time_since_epoch();
    };
    const Duration gap = 2 * std::max(time_alone(story), time_alone(changed)) + 1s;
    // If no trial is conclusive, retry with fewer messages: several orders may use up a limited
    // stock, for example.
    for (std::uint32_t messages = most_messages_in_turn; messages > 0; --messages) {
        std::size_t losses = 0;
        for (std::uint64_t seed = 1; seed <= most_seeds_in_turn; ++seed) {
            const InTurn load{messages, gap, seed};
            const TrialResult before = run_in_turn(runner, story, load);
            if (is_cut_short(before)) return {};
            if (verdict_of(before, promise).holds == Holds::violated) continue;
            const TrialResult after = run_in_turn(runner, changed, load);
            if (is_cut_short(after)) return {};
            if (repairs_a_promise(before, after)) continue;
            std::string loss = first_loss(runner, changed, load, before, after);
            if (loss.empty() || ++losses == trials_that_must_agree) return loss;
        }
    }
    return {};
}

}  // namespace redeliver::explore
