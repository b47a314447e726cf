#include "explore/search/error_paths.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>

#include "scenarios/story/system_kind.h"

namespace redeliver::explore {

namespace {

/// The sites of the calls that are not in `seen`, which then has them too: each call as a whole,
/// and its request or its work.
std::vector<Site> new_sites_in(const Recording& recording, std::set<std::string>& seen) {
    const std::vector<Site> all = all_sites_of(recording);
    std::vector<Site> calls = sites_of(recording);
    std::erase_if(calls, [](const Site& site) { return !site.is_handler_step(); });
    std::vector<Site> sites;
    for (const Recording::Execution& each : recording.executions) {
        if (!seen.insert(each.operation + each.request).second) continue;
        const auto site = std::ranges::find_if(all, [&](const Site& other) {
            return other.performer == each.node && other.begun >= each.next_step &&
                   recording.operations[other.address.operation] == each.request;
        });
        if (site != all.end()) sites.push_back(*site);
        const auto call =
            std::ranges::find(calls, &each - recording.executions.data(), &Site::execution);
        if (call != calls.end()) sites.push_back(*call);
    }
    return sites;
}

}  // namespace

std::vector<Attempt> error_paths_of(const BaseTrial& base,
                                    const std::vector<FaultVariant>& variants) {
    std::vector<FaultVariant> seconds = {FaultVariant::crash, find_variant("error_answer").value()};
    std::erase_if(seconds,
                  [&](FaultVariant each) { return !std::ranges::contains(variants, each); });
    if (outline_of(base.scenario()).script == nullptr || seconds.empty() ||
        !std::ranges::contains(base.result().covered, 0))
        return {};
    std::set<std::string> calls;
    for (const Recording::Execution& each : base.recording().executions)
        calls.insert(each.operation + each.request);

    std::vector<Attempt> attempts;
    std::set<std::tuple<std::string, sim::Point, FaultVariant>> tried;
    TrialRunner runner;
    const std::vector<Site> sites = sites_of(base.recording());
    for (const Single& first : singles_at(sites, variants)) {
        const Site& site = sites[first.site];
        const std::string& name = site.is_handler_step()
                                      ? base.recording().executions[site.execution].operation
                                      : base.recording().operations[site.address.operation];
        if ((!site.is_handler_step() && first.variant != FaultVariant::crash) ||
            !tried.emplace(name, first.point, first.variant).second)
            continue;
        const Plan plan{.messages = base.messages(), .faults = {base.fault(site, first)}};
        const TrialResult result =
            runner.run(base.scenario(), plan, base.seed(), Level::everything);
        const std::vector<Site> reached = new_sites_in(*result.recording, calls);
        for (const Single& second : singles_at(reached, seconds)) {
            Attempt& attempt = attempts.emplace_back(Attempt{.seed = base.seed(), .plan = plan});
            attempt.plan.faults.push_back(fault_at(reached[second.site], second.point,
                                                   second.variant, base.scenario(),
                                                   *result.recording));
        }
    }
    return attempts;
}

}  // namespace redeliver::explore
