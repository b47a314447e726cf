// What a finding shows besides its trial: its windows, their bounds and their source lines.

#include <algorithm>
#include <ranges>

#include "tester/campaign/confirming/campaign.h"
#include "tester/findings/aftermath.h"
#include "tester/findings/step_sources.h"

namespace redeliver::tester {
namespace {

bool is_at_damage(const CourseStep& step, const Damage& damage) {
    return std::ranges::any_of(damage, [&](const Harm& each) { return step.touches(each.place); });
}

/// In a transaction, prefer the statement that writes the damaged data.
std::uint32_t telling_step(const Effect& effect, const Course& course, const Damage& damage) {
    const auto damaged = std::ranges::find_if(
        effect.steps, [&](std::uint32_t each) { return is_at_damage(course.steps[each], damage); });
    return damaged == effect.steps.end() ? statement_of(effect, course) : *damaged;
}

std::vector<Step> steps_of_window(const Window& window) {
    const Course& course = *window.course;
    const std::set<std::uint32_t> faults = window.steps();
    std::set<std::uint32_t> shown;
    const auto add_effect = [&](std::uint32_t position) {
        if (position < course.effects.size())
            shown.insert(telling_step(course.effects[position], course, window.damage));
    };
    const FaultFamily family = window.trials.front().site.family;
    if (window.lane.kind == Window::Lane::Kind::overlaps && !faults.empty()) {
        if (window.read) shown.insert(*window.read);
        const CourseStep& held = course.steps[*faults.rbegin()];
        held.is_effect ? add_effect(held.position) : void(shown.insert(*faults.rbegin()));
    } else if ((family == FaultFamily::error || family == FaultFamily::lost_reply) &&
               !faults.empty()) {
        // An error is handled, or is not, at its own line.
        shown = {*faults.begin(), *faults.rbegin()};
    } else {
        if (window.first > 0) add_effect(window.first - 1);
        add_effect(window.last);
    }
    return shown | std::views::transform([&](auto each) { return course.steps[each].step; }) |
           std::ranges::to<std::vector>();
}

/// Without a window in a course: the step of the fault, and those that write what is damaged.
std::vector<Step> steps_at_damage(const Finding& finding, const EffectTable& table) {
    constexpr std::size_t most_steps = 2;
    std::vector<Step> steps;
    if (const Step step = faults_of(finding.plan).back().at;
        is_request(step) && finding.plan.then.empty())
        steps.push_back(step);
    const Damage damage = finding.damage();
    for (const EffectTable::CoursePointer& course : table.courses)
        for (const Effect& effect : course->error ? std::vector<Effect>() : course->effects)
            if (const CourseStep& each = course->steps[telling_step(effect, *course, damage)];
                steps.size() < most_steps && is_at_damage(each, damage) &&
                !std::ranges::contains(steps, each.step))
                steps.push_back(each.step);
    return steps;
}

/// The work that has come twice, or the delivery that has ended a consumer, or else the last thing
/// that the message has seen.
std::vector<Step> steps_without_fault(const Finding& finding) {
    const Record& record = finding.record;
    std::vector<Step> steps;
    for (const Step& step : record.steps) {
        if (step.message == 0 || step.message != std::max(finding.breach.message, record.poison))
            continue;
        if (steps.empty() || !record.traits.at(steps.front()).is_work ||
            record.traits.at(step).is_work)
            steps = {step};
        if (finding.breach.message == 0) break;
    }
    return steps;
}

void add_sources_to(Finding& finding, const EffectTable& table) {
    for (const Sources& sources : table.sources) {
        finding.has_stacks = finding.has_stacks.value_or(false);
        for (const Step& step : finding.shown_steps) {
            if (const auto line = table.source_of(finding.course(), step))
                finding.sources[step] = *line;
            const auto used = sources.libraries.find(step.service);
            if (used == sources.libraries.end()) continue;
            finding.has_stacks = true;
            finding.libraries.insert_range(used->second);
        }
    }
}

}  // namespace

bool Finding::is_in_library() const {
    return !sources.empty() && sources.size() == shown_steps.size() &&
           std::ranges::all_of(
               sources, [&](const auto& each) { return libraries.contains(each.second.library); });
}

Damage Finding::damage() const {
    if (windows.empty()) return breach.damage;
    Damage own;
    for (const Tried& tried : windows.front().trials)
        for (const Breach& each : tried.breaches)
            if (each.promise == breach.promise) own.insert_range(each.new_damage);
    // A repeat may also leave a cell with too few writes, which its label does not mean.
    if (breach.promise == Promise::none_twice &&
        std::ranges::contains(own, breach.promise, &Harm::kind))
        std::erase_if(own, [&](const Harm& each) { return each.kind != breach.promise; });
    return own;
}

std::tuple<bool, Harm::Rank, int> Finding::rank() const {
    const Damage own = damage();
    return {!is_confirmed(), own.empty() ? Harm::Rank::sent : own.begin()->rank,
            rank_of(breach.promise)};
}

void add_windows(const std::vector<WindowGroup>& groups, const EffectTable& table,
                 Finding& finding) {
    const Promise promise = finding.breach.promise;
    auto group = std::ranges::find(groups, finding.window_id, &WindowGroup::id);
    if (group == groups.end())
        group = std::ranges::find_if(
            groups, [&](const WindowGroup& each) { return each.has(promise, finding.plan); });
    if (group != groups.end()) {
        finding.window_id = group->id;
        finding.windows = group->windows;
        // The others may owe their damage to an earlier trial in the same processes.
        std::ranges::stable_sort(finding.windows, {}, [&](const Window& each) {
            return std::pair(!each.has(promise),
                             finding.is_confirmed() && !has_trial(each, promise, finding.plan));
        });
        // Its title must not name a step whose fault does only other harm.
        if (Window& first = finding.windows.front(); first.has(promise))
            std::erase_if(first.trials, [&](const Tried& each) {
                return !std::ranges::contains(each.breaches, promise, &Breach::promise);
            });
    }
    finding.shown_steps = !finding.plan.fault           ? steps_without_fault(finding)
                          : finding.course() != nullptr ? steps_of_window(finding.windows.front())
                                                        : steps_at_damage(finding, table);
    add_sources_to(finding, table);
}

void explain_findings(CampaignResult& result) {
    const std::vector<WindowGroup> groups = window_groups(every_trial(result));
    for (Finding& finding : result.findings) {
        add_windows(groups, result.tables.front(), finding);
        finding.labels = labels_of(result.calm, finding.record);
        const Violation violation = {finding.breach, finding.plan, finding.record, result.calm,
                                     finding.labels};
        finding.next_attempt = next_attempt(violation);
        finding.observations = observations_of(violation);
    }
    if (std::optional<Finding>& slowest = result.slowest)
        slowest->labels = labels_of(result.calm, slowest->record);
    std::ranges::stable_sort(result.findings, {}, &Finding::rank);
}

std::vector<TrialPlan> trials_for_sources(const CampaignResult& result, bool is_application) {
    std::vector<TrialPlan> trials;
    const auto add = [&](const Course* course, const Step& step) {
        const std::optional<PlannedFault> error = course == nullptr ? std::nullopt : course->error;
        const TrialPlan trial = {.fault = error,
                                 .processes = Processes::fresh,
                                 .is_single = !error && step.is_inferred,
                                 .is_probe = !error,
                                 .logs_stacks = true};
        if ((error || !is_application) && !std::ranges::contains(trials, trial))
            trials.push_back(trial);
    };
    for (const EffectTable::CoursePointer& course : result.tables.front().courses)
        for (const Effect& effect : course->error ? std::vector<Effect>() : course->effects)
            add(nullptr, course->steps[effect.steps.front()].step);
    for (const Finding& finding : result.findings)
        for (const Step& step : finding.shown_steps) add(finding.course(), step);
    return trials;
}

void add_sources(const Sources& sources, CampaignResult& result) {
    result.tables.front().sources.push_back(sources);
    for (Finding& finding : result.findings) add_sources_to(finding, result.tables.front());
}

}  // namespace redeliver::tester
