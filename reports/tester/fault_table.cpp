#include "reports/tester/fault_table.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "reports/text/columns.h"
#include "reports/text/paragraph.h"

namespace redeliver::reports {
namespace {

using Outcomes = std::multiset<tester::Tried::Outcome>;

/// Shows the worst outcome.
Cell cell_of(const Outcomes& outcomes) {
    using Outcome = tester::Tried::Outcome;
    for (const auto& [outcome, word, tone] :
         {std::tuple(Outcome::broken, "break", Tone::bad),
          std::tuple(Outcome::undecided, "undecided", Tone::uncertain),
          std::tuple(Outcome::not_reached, "missed", Tone::uncertain),
          std::tuple(Outcome::known, "accepted", Tone::plain)})
        if (outcomes.contains(outcome))
            return {fmt::format("{} of {} {}", outcomes.count(outcome), outcomes.size(), word),
                    tone};
    return {outcomes.empty() ? "" : std::to_string(outcomes.size()), Tone::plain};
}

}  // namespace

std::string fault_table(const std::vector<tester::Tried>& trials,
                        const std::function<std::string(const tester::Tried&)>& column_of,
                        const Look& look) {
    constexpr std::size_t margin = 11;
    constexpr std::size_t gap = 3;
    std::size_t fault_width = 15;
    std::set<tester::Fault> faults;
    std::vector<std::string> names;
    std::map<std::pair<std::string, tester::Fault>, Outcomes> cells;
    for (const tester::Tried& tried : trials) {
        const std::string name = column_of(tried);
        faults.insert(tried.fault.fault);
        fault_width = std::max(fault_width, tried.fault.fault.name.size());
        if (std::ranges::count(names, name) == 0) names.push_back(name);
        cells[{name, tried.fault.fault}].insert(tried.outcome);
    }
    std::string text;
    for (std::size_t next = 0; next < names.size();) {
        std::vector<Column> columns = {{.gap = margin}};
        std::vector<std::vector<Cell>> rows = {{{"", Tone::faint}}};
        for (const tester::Fault fault : faults) rows.push_back({{std::string(fault.name)}});
        for (std::size_t used = margin + fault_width; next < names.size(); ++next) {
            std::vector<Cell> column = {{names[next], Tone::faint}};
            for (const tester::Fault fault : faults)
                column.push_back(cell_of(cells[{names[next], fault}]));
            used += gap + std::ranges::max(column, {}, [](const Cell& cell) {
                              return cell.text.size();
                          }).text.size();
            if (columns.size() > 1 && used > std::min(look.width, readable_width)) break;
            columns.push_back({.align = Align::right, .gap = gap});
            for (std::size_t row = 0; row < rows.size(); ++row) rows[row].push_back(column[row]);
        }
        Columns table(std::move(columns));
        for (std::vector<Cell>& row : rows)
            if (std::any_of(row.begin() + 1, row.end(),
                            [](const Cell& cell) { return !cell.text.empty(); }))
                table.add(std::move(row));
        text += table.render(look);
    }
    return text;
}

}  // namespace redeliver::reports
