#include "reports/campaign/story_notes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "explore/trial/knobs.h"
#include "reports/steps/faults.h"
#include "reports/text/words.h"
#include "scenarios/json/nearest.h"

namespace redeliver::reports {

namespace {

using explore::Expected;
using explore::PromiseResult;
using explore::StoryResult;
using scenarios::Scenario;

template <class Text>
void add_list(std::vector<std::string>& notes, std::string_view label,
              const std::vector<Text>& items) {
    const std::vector<std::string_view> words(items.begin(), items.end());
    if (!words.empty())
        notes.push_back(fmt::format("{}: {}", label, scenarios::json::joined(words, ", ")));
}

/// Whether the trials lost no message, answered none twice, and violated no promise that a
/// correct system must keep. as_expected() is not enough, because a story may violate a promise
/// that it does not list.
bool is_safe(const StoryResult& result) {
    return result.as_expected() && result.outcomes.lost == 0 &&
           result.outcomes.answered_twice == 0 &&
           std::ranges::none_of(result.promises, [](const PromiseResult& promise) {
               return promise.violated > 0 && !promise.is_cost;
           });
}

std::vector<std::string> fired_faults(const StoryResult& result) {
    constexpr std::size_t most_pinned = 3;
    std::vector<std::string> faults;
    for (const sim::Fault& fault : result.pinned_fired | std::views::take(most_pinned))
        faults.push_back("[" + fault_text(fault) + "]");
    if (result.pinned_fired.size() > most_pinned)
        faults.push_back(counted(result.pinned_fired.size() - most_pinned, "more pinned fault"));
    for (const scenarios::FaultKind kind : result.random_fired)
        faults.push_back(fmt::format("random {}", scenarios::info_of(kind).name));
    return faults;
}

/// Adds a note for each reason that excused a promise, such as `excused, because a server lost the
/// message: no_run_lost 2`.
void add_excuses(std::vector<std::string>& notes, const Scenario& story,
                 const StoryResult& result) {
    const bool excuses_losses = story.expect.excuse == properties::Terms::Excuse::forgotten;
    const std::vector<properties::PromiseInfo>& all = system_of(story).promises();
    std::map<std::string, std::vector<std::string>> by_reason;
    for (const PromiseResult& promise : result.promises) {
        if (promise.expected != Expected::holds || promise.excused == 0) continue;
        std::string reason(
            std::ranges::find(all, promise.name, &properties::PromiseInfo::name)->excused_if);
        if (excuses_losses || reason.empty())
            reason += reason.empty() ? "a server lost the message" : ", or a server lost it";
        by_reason[reason].push_back(fmt::format("{} {}", promise.name, grouped(promise.excused)));
    }
    for (const auto& [reason, promises] : by_reason)
        add_list(notes, "excused, because " + reason, promises);
}

void add_fault_counts(std::vector<std::string>& notes, const StoryResult& result) {
    if (result.faults > 0)
        notes.push_back(fmt::format("{} of {} fired", grouped(result.faults_struck),
                                    counted(result.faults, "fault")));
    else if (result.seeds > 0)
        notes.emplace_back("no fault was tried: add \"faults\" to the story, or use explore");
    if (result.faults_cut_short > 0)
        notes.push_back(fmt::format(
            "faults.until cut {} short; with faults.start_until, each lasts as long as it says",
            counted(result.faults_cut_short, "fault")));
}

}  // namespace

std::vector<std::string_view> broken_on_purpose(const StoryResult& result) {
    std::vector<std::string_view> names;
    for (const PromiseResult& promise : result.promises)
        if (promise.expected == Expected::breaks && promise.violated > 0)
            names.push_back(promise.name);
    return names;
}

std::vector<std::string> promise_notes(const Scenario& story, const StoryResult& result) {
    std::vector<std::string_view> held;
    std::vector<std::string_view> untested;
    for (const PromiseResult& promise : result.promises)
        if (promise.violated == 0 && promise.expected == Expected::holds)
            (promise.tested > 0 ? held : untested).push_back(promise.name);
    std::vector<std::string> notes;
    add_list(notes, "broken on purpose", broken_on_purpose(result));
    add_list(notes, "held", held);
    add_list(notes, "not tested", untested);
    add_list(notes, is_safe(result) && !held.empty() ? "safe against these faults" : "faults",
             fired_faults(result));
    add_list(notes, "safeguards that are off", explore::safeguards_off(story));
    return notes;
}

std::vector<std::string> notes_of(const Scenario& story, const StoryResult& result,
                                  const std::optional<explore::Guards>& guards, Charset charset) {
    std::vector<std::string> notes;
    notes.reserve(result.checks.size());
    for (const explore::CheckLine& check : result.checks)
        notes.push_back(fmt::format("check {}  {}  {}", notes.size() + 1, check.text,
                                    tick(check.passes, charset)));
    if (guards) {
        std::string taken_away;
        for (const std::string& setting : guards->taken_away) taken_away += " --set " + setting;
        notes.push_back(fmt::format("{} relies on default settings: it breaks with{}",
                                    guards->promise, taken_away));
    }
    std::vector<std::string> broken;
    for (const PromiseResult& promise : result.promises)
        if (promise.expected == Expected::nothing && promise.violated > 0 && !promise.is_cost)
            broken.push_back(fmt::format("{} {}/{}", promise.name, promise.violated, result.seeds));
    add_list(notes, "not required, but broke", broken);
    const properties::Outcomes& outcomes = result.outcomes;
    if (outcomes.poison_executions > 0)
        notes.push_back(fmt::format("a poison message was worked on up to {}; the threshold is {}",
                                    counted(outcomes.poison_executions, "time"),
                                    system_of(story).thresholds(story).deliveries));
    if (outcomes.waits.unanswered() > outcomes.lost)
        notes.push_back(fmt::format(
            "{} of {} could have been answered and were not: set aside, or never accepted",
            grouped(outcomes.waits.unanswered() - outcomes.lost),
            counted(outcomes.waits.messages(), "message")));
    add_excuses(notes, story, result);
    add_fault_counts(notes, result);
    return notes;
}

}  // namespace redeliver::reports
