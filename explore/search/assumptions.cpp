#include "explore/search/assumptions.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "model/subjects.h"

namespace redeliver::explore {

namespace {

/// Under load a replica lacks thousands of writes. So the log is cut before this many of the
/// newest, and before as many of the message's own, which are what its handler relies on.
constexpr std::size_t most_cuts = 8;

/// The steps that each server has recorded about its data, in order.
std::map<sim::NodeId, std::vector<const sim::Step*>> writes_in(const Recording& recording) {
    std::map<sim::NodeId, std::vector<const sim::Step*>> writes;
    for (const sim::Step& step : recording.steps) {
        if (step.kind < sim::first_free_kind) continue;
        const auto node_of = info_of(recording, step).node;
        const sim::NodeId node = node_of == nullptr ? step.actor : node_of({recording, step});
        if (recording.part(node) != nullptr) writes[node].push_back(&step);
    }
    return writes;
}

/// The lags with which a failover at the step `reply` loses a recent write and all later ones.
std::set<Duration> lags_at(const sim::Step& reply, const std::vector<const sim::Step*>& writes,
                           Duration longest) {
    std::set<Duration> newest;
    std::set<Duration> own;
    const auto later = std::ranges::upper_bound(writes, reply.number, {}, &sim::Step::number);
    for (const sim::Step* const write :
         std::ranges::subrange(writes.begin(), later) | std::views::reverse) {
        const Duration lag = reply.at - write->at + Duration{1};
        if (lag > longest) break;
        if (newest.size() < most_cuts) newest.insert(lag);
        if (own.size() < most_cuts && write->subject == reply.subject) own.insert(lag);
    }
    newest.merge(own);
    return newest;
}

}  // namespace

std::vector<Single> cuts_at(const std::vector<Site>& sites,
                            const std::vector<FaultVariant>& variants, const Scenario& scenario,
                            const Recording& recording) {
    constexpr FaultVariant failover = FaultVariant::fail_over_server;
    if (!std::ranges::contains(variants, failover)) return {};
    auto writes = writes_in(recording);
    std::vector<Single> singles;
    for (std::uint32_t index = 0; index < sites.size(); ++index) {
        const Site& site = sites[index];
        const sim::Step* const reply = recording.find(site.ended);
        // After a poll, the next request about the message that it found gets the same cuts.
        if (reply == nullptr || !model::is_run(site.address.subject) ||
            !applies(failover, site, sim::Point::after_apply))
            continue;
        for (const Duration lag : lags_at(*reply, writes[site.server], scenario.faults.replica_lag))
            singles.push_back({index, sim::Point::after_reply, failover, lag});
    }
    return singles;
}

std::vector<Single> give_ups_at(const std::vector<Site>& sites,
                                const std::vector<FaultVariant>& variants) {
    if (!std::ranges::contains(variants, find_variant("user_gives_up"))) return {};
    const std::vector<FaultVariant> all = {FaultVariant::crash, FaultVariant::lose_request,
                                           FaultVariant::lose_reply,
                                           find_variant("error_answer").value()};
    std::vector<FaultVariant> failures = all;
    std::erase_if(failures,
                  [&](FaultVariant each) { return !std::ranges::contains(variants, each); });
    std::set<sim::NodeId> apis;
    for (const Site& site : sites)
        if (site.role == Role::user) apis.insert(site.server);

    std::vector<Single> singles = singles_at(sites, failures.empty() ? all : failures);
    std::erase_if(singles, [&](const Single& each) {
        const Site& site = sites[each.site];
        return !model::is_run(site.address.subject) ||
               (site.role != Role::user && !apis.contains(site.performer));
    });
    for (Single& each : singles) each.user_gives_up = true;
    return singles;
}

}  // namespace redeliver::explore
