#include "tester/campaign/result/findings_to_accept.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "tester/campaign/coverage/open_questions.h"

namespace redeliver::tester {
namespace {

/// A violation without faults that did not recur must not accept itself under every fault.
bool needs_no_fault(const Finding& finding) {
    return !finding.plan.fault && finding.is_confirmed() &&
           KnownBreaches::can_accept(finding.breach, finding.plan);
}

AcceptedFinding finding_for(const Breach& breach, const TrialPlan& plan) {
    AcceptedFinding finding = {.promise = breach.promise, .operation = breach.operation};
    finding.add(breach, plan);
    return finding;
}

/// Other faults mostly do the same harm in a part of the window that the kills have shown.
std::vector<AcceptedWindow> window_lines(const WindowGroup& group) {
    std::vector<std::pair<const Window*, AcceptedWindow>> lines;
    const auto line_for = [&](const Window& window, const Breach& breach) -> AcceptedWindow& {
        for (auto& [known, line] : lines)
            if (line.companions == breach.companions &&
                (window.course && known->course
                     ? known->course->key == window.course->key && known->first <= window.first &&
                           window.last <= known->last
                     : known->course == window.course))
                return line;
        return lines
            .emplace_back(&window,
                          AcceptedWindow{.service = window.course ? window.course->service : "",
                                         .after = window.after(),
                                         .before = window.before(),
                                         .companions = breach.companions,
                                         .operation = breach.operation})
            .second;
    };
    for (const Window& window : group.windows)
        for (const Tried& tried : window.shape() ? window.trials : std::vector<Tried>())
            for (const Breach& breach : tried.breaches)
                for (const Harm& harm : breach.new_damage) {
                    if (!window.course && !is_stall(harm.kind)) continue;
                    AcceptedWindow& line = line_for(window, breach);
                    line.add(harm);
                    line.shapes.insert(shape_of(breach.site, harm.kind).value_or(*window.shape()));
                }
    return lines | std::views::values | std::ranges::to<std::vector>();
}

/// One for each label and set of companions.
std::vector<AcceptedFinding> fault_lines(const WindowGroup& group, const KnownBreaches& covered) {
    std::map<std::pair<Promise, std::set<std::string>>, AcceptedFinding> all;
    for (const Window& window : group.windows)
        for (const Tried& tried : window.trials)
            for (const Breach& breach : tried.breaches) {
                const TrialPlan plan = plan_of(tried);
                const Damage open = covered.new_damage(breach, plan);
                if (std::ranges::find_first_of(open, breach.new_damage) == open.end()) continue;
                all.try_emplace({breach.promise, companions_in(breach)}, finding_for(breach, plan))
                    .first->second.add(breach, plan);
            }
    return all | std::views::values | std::ranges::to<std::vector>();
}

std::vector<WindowGroup> groups_beyond(std::vector<Tried> trials, const KnownBreaches& known) {
    for (Tried& tried : trials)
        for (Breach& breach : tried.breaches)
            breach.new_damage = known.new_damage(breach, plan_of(tried));
    std::vector<WindowGroup> groups = window_groups(trials);
    std::ranges::stable_sort(groups, {}, [](const WindowGroup& each) {
        const Harm& worst = *each.windows.front().damage.begin();
        return std::pair(worst.rank, rank_of(worst.kind));
    });
    return groups;
}

}  // namespace

std::vector<Acceptance> findings_to_accept(const CampaignResult& result, const KnownBreaches& known,
                                           bool is_application) {
    std::vector<Acceptance> all;
    KnownBreaches covered = known;
    for (const Finding& finding : result.findings)
        if (is_application && needs_no_fault(finding))
            covered.add(all.emplace_back(
                Acceptance{.findings = {finding_for(finding.breach, finding.plan)}}));
    const std::vector<WindowGroup> groups = groups_beyond(every_trial(result), covered);
    // One trial may have the damage of several windows, so all of those come first.
    const std::size_t first = all.size();
    for (const WindowGroup& group : groups)
        covered.add(all.emplace_back(Acceptance{.windows = window_lines(group)}));
    for (std::size_t i = 0; is_application && i < groups.size(); ++i) {
        all[first + i].findings = fault_lines(groups[i], covered);
        covered.add(Acceptance{.findings = all[first + i].findings});
    }
    std::erase_if(all, [](const Acceptance& each) { return each.text().empty(); });
    return all;
}

Acceptance windows_of_accepted(const CampaignResult& result) {
    std::vector<Tried> trials = every_trial(result);
    // New damage ends a window as a safe position does, so that no line accepts it.
    for (Tried& tried : trials)
        std::erase_if(tried.breaches, [](const Breach& each) { return !each.new_damage.empty(); });
    Acceptance all;
    for (const WindowGroup& group : groups_beyond(std::move(trials), {}))
        all.windows.append_range(window_lines(group));
    // It may still lie at a position that has accepted damage too.
    const auto violations = every_breach(result);
    std::erase_if(all.windows, [&](const AcceptedWindow& window) {
        return std::ranges::any_of(violations | std::views::keys, [&](const Breach& breach) {
            return std::ranges::any_of(
                breach.new_damage, [&](const Harm& harm) { return window.covers(breach, harm); });
        });
    });
    return all;
}

KnownBreaches accepting_everything(const CampaignResult& result, bool is_application) {
    KnownBreaches all;
    for (const Finding& finding : result.findings)
        if (!is_application && needs_no_fault(finding)) all.add(finding.breach, finding.plan);
    for (const Acceptance& lines : findings_to_accept(result, all, is_application)) all.add(lines);
    for (const auto& [breach, trial] : every_breach(result))
        if (trial.fault && !all.has(breach, trial)) all.add(breach, trial);
    for (const std::string& claim : claims_of(result)) all.answer(claim, true);
    return all;
}

}  // namespace redeliver::tester
