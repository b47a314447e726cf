// What follows from the trials of a campaign.

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "tester/campaign/confirming/campaign.h"
#include "tester/durations.h"

namespace redeliver::tester {

Theme theme_of(const TrialPlan& trial, Promise promise) {
    if (!is_about_data(promise) && promise != Promise::checks_hold) return Theme::faults;
    if (trial.has(Fault::requests_overlap)) return Theme::races;
    const bool sends_again = trial.has(Fault::request_retried) ||
                             trial.has(Fault::request_repeated) || trial.has(Fault::swapped);
    // What a failed request leaves behind is its fault's doing, with or without a retry.
    return sends_again && promise != Promise::none_half_done ? Theme::retries : Theme::faults;
}

TableCell cell_of(const TrialPlan& trial) {
    using Table = TableCell::Table;
    if (!trial.then.empty())
        return {Table::pairs, trial.fault->fault, trial.then.front().at.name()};
    return {strikes_at_start(trial) ? Table::starts : Table::singles, trial.fault->fault,
            trial.fault->at.name()};
}

std::vector<Tried> every_trial(const CampaignResult& result) {
    std::vector<Tried> all = result.tried;
    for (const Further* const further : {&result.starts, &result.pairs, &result.random})
        all.insert(all.end(), further->tried.begin(), further->tried.end());
    return all;
}

std::vector<std::pair<Breach, TrialPlan>> every_breach(const CampaignResult& result) {
    std::vector<std::pair<Breach, TrialPlan>> all;
    all.reserve(result.without_faults.size());
    for (const Breach& breach : result.without_faults) all.emplace_back(breach, TrialPlan());
    for (const Tried& tried : every_trial(result))
        for (const Breach& breach : tried.breaches) all.emplace_back(breach, plan_of(tried));
    return all;
}

std::vector<EndingGroup> endings_of(const CampaignResult& result, const KnownBreaches& known) {
    std::vector<EndingGroup> endings;
    for (const Tried& tried : every_trial(result)) {
        EndingGroup own = {.ending = {}, .trials = 1, .is_accepted = true};
        for (const Breach& breach : tried.breaches)
            if (!breach.ending.rows.empty()) {
                own.ending = breach.ending;
                own.is_accepted &= known.has(breach, plan_of(tried));
            }
        if (!own.ending.rows.empty()) endings.push_back(std::move(own));
    }
    return grouped_endings(endings);
}

std::vector<EndingGroup> grouped_endings(const std::vector<EndingGroup>& endings) {
    std::vector<EndingGroup> groups;
    for (const EndingGroup& own : endings) {
        const auto same = std::ranges::find_if(groups, [&](const EndingGroup& each) {
            return each.is_accepted == own.is_accepted && covers(each.ending, own.ending);
        });
        if (same == groups.end())
            groups.push_back(own);
        else
            same->trials += own.trials;
    }
    std::ranges::stable_sort(groups, std::greater(), [](const EndingGroup& each) {
        return std::pair(!each.is_accepted, each.trials);
    });
    return groups;
}

std::vector<Limit> limits_in(const CampaignResult& result) {
    // What goes wrong without any fault would be blamed on the length of the fault.
    if (std::ranges::any_of(result.findings, [](const Finding& each) { return !each.plan.fault; }))
        return {};
    const auto is_deaf = [](const Tried& tried) {
        return std::ranges::count(tried.breaches, Promise::none_deaf, &Breach::promise) > 0;
    };
    // A program that a short fault leaves deaf does not bear one until its last attempt.
    const bool is_deaf_sooner = std::ranges::any_of(
        result.tried, [&](const Tried& each) { return !each.limit && is_deaf(each); });
    // One trial measures an outage at one step. A shorter one may do harm at another.
    const auto is_contradicted = [&](const Tried& measured) {
        const auto is_measured = [&](const Breach& each) {
            return std::ranges::contains(measured.breaches, each.promise, &Breach::promise);
        };
        return measured.fault.fault == Fault::lasting_outage && measured.limit->seconds >= 1.0 &&
               std::ranges::any_of(result.tried, [&](const Tried& each) {
                   const Fault fault = each.fault.fault;
                   // A lost request is the shortest outage.
                   if (fault == Fault::request_lost && each.then.empty())
                       return each.fault.at == measured.fault.at &&
                              std::ranges::any_of(each.breaches, is_measured);
                   return (fault == Fault::short_outage || fault == Fault::long_outage) &&
                          each.server == measured.server && !each.breaches.empty() &&
                          *measured.limit->seconds >=
                              std::chrono::duration<double>(fault == Fault::short_outage
                                                                ? timing::short_outage
                                                                : timing::long_outage)
                                  .count();
               });
    };
    std::vector<Limit> limits;
    std::set<std::string> contradicted;
    for (const Tried& tried : result.tried) {
        if (!tried.limit || (is_deaf_sooner && is_deaf(tried))) continue;
        limits.push_back(*tried.limit);
        if (is_contradicted(tried)) contradicted.insert(tried.limit->fault);
    }
    std::erase_if(limits, [&](const Limit& each) {
        return contradicted.contains(each.fault) && each.seconds >= 1.0;
    });
    return lowest_limits(limits);
}

std::vector<std::string> tolerance_notes(const CampaignResult& result) {
    std::map<std::string, std::size_t> tolerated;
    for (const Tried& tried : every_trial(result))
        for (const std::string& text : tried.tolerated) ++tolerated[text];
    std::vector<std::string> notes;
    notes.reserve(tolerated.size());
    for (const auto& [text, trials] : tolerated)
        notes.push_back(fmt::format("in {} trial{}, {}", trials, trials > 1 ? "s" : "", text));
    return notes;
}

std::map<std::string, std::map<std::string, std::size_t>> excuses_of(const CampaignResult& result) {
    std::map<std::string, std::map<std::string, std::size_t>> trials;
    for (const Tried& tried : every_trial(result))
        for (const auto& [rule, what] : tried.excused)
            if (!tried.is_covered) ++trials[rule][what];
    return trials;
}

}  // namespace redeliver::tester
