#include "explore/trial/repeated_rounds.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

namespace redeliver::explore {

namespace {

using ScriptCall = std::tuple<Site::What, sim::Subject, sim::OperationKind, std::string>;

ScriptCall script_call_at(const Recording& recording, const Site& site) {
    std::string line;
    if (site.is_handler_step())
        line = recording.executions[site.execution].operation;
    else if (const auto found = recording.script_lines.find(site.begun);
             found != recording.script_lines.end())
        line = std::to_string(found->second);
    return {site.what, site.address.subject, site.address.operation, line};
}

}  // namespace

void fold_repeated_rounds(const Recording& recording, std::vector<Site>& sites) {
    constexpr std::uint32_t rounds_kept = 10;
    struct Repeats {
        std::uint32_t count = 0;
        Site* last = nullptr;
    };
    std::vector<Site*> in_order;
    in_order.reserve(sites.size());
    for (Site& site : sites) in_order.push_back(&site);
    std::ranges::stable_sort(in_order, {}, &Site::begun);

    std::set<ScriptCall> seen;
    std::map<ScriptCall, Repeats> stretch;
    for (Site* const site : in_order) {
        const ScriptCall call = script_call_at(recording, *site);
        if (seen.insert(call).second) stretch.clear();
        Repeats& repeats = stretch[call];
        if (repeats.count++ > rounds_kept)
            site->stands_for += std::exchange(repeats.last->stands_for, 0);
        repeats.last = site;
    }
    std::erase_if(sites, [](const Site& site) { return site.stands_for == 0; });
}

}  // namespace redeliver::explore
