#include "reports/campaign/hits.h"

#include <fmt/format.h>

#include "reports/text/words.h"
#include "scenarios/story/fault_kinds.h"

namespace redeliver::reports {

namespace {

using explore::Hits;
using scenarios::FaultInfo;
using scenarios::Phase;

const Hits* hits_of(const explore::Exploration& result, scenarios::FaultKind kind, Phase phase) {
    const auto found = result.hits.find({kind, phase});
    return found == result.hits.end() ? nullptr : &found->second;
}

bool is_drawn(const explore::Exploration& result, scenarios::FaultKind kind) {
    for (const Phase phase : scenarios::all_phases())
        if (hits_of(result, kind, phase) != nullptr) return true;
    return false;
}

}  // namespace

std::optional<TitledTable> hits_table(const explore::Exploration& result) {
    if (result.hits.empty()) return {};
    std::vector<Column> layout = {{}};
    layout.resize(scenarios::all_phases().size() + 1, Column{.align = Align::right});
    Columns table(layout);
    std::vector<Cell> heading = {{"fault", Tone::faint}};
    for (const Phase phase : scenarios::all_phases())
        heading.push_back({std::string(scenarios::text(phase)), Tone::faint});
    table.add(heading);
    for (const FaultInfo& info : scenarios::fault_kinds()) {
        if (!is_drawn(result, info.kind)) continue;
        std::vector<Cell> row = {{std::string(info.name)}};
        for (const Phase phase : scenarios::all_phases()) {
            const Hits* const hits = hits_of(result, info.kind, phase);
            row.push_back(hits == nullptr
                              ? Cell{".", Tone::faint}
                              : Cell{grouped(hits->effective),
                                     hits->effective == 0 ? Tone::uncertain : Tone::plain});
        }
        table.add(row);
    }
    return TitledTable{"effective hits", "faults that changed the state; . does not apply",
                       std::move(table)};
}

Json hits_json(const explore::Exploration& result) {
    Json all = Json::list();
    for (const auto& [what, hits] : result.hits)
        all.add({{"fault", scenarios::info_of(what.first).name},
                 {"phase", scenarios::text(what.second)},
                 {"drawn", hits.drawn},
                 {"struck", hits.struck},
                 {"effective", hits.effective}});
    return all;
}

}  // namespace redeliver::reports
