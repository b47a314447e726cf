#include "tester/verdict/endings/row_pattern.h"

#include <algorithm>

#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {

RowPattern::RowPattern(const std::vector<const Change*>& samples)
    : kind(samples.front()->kind),
      operation(samples.front()->operation),
      place(samples.front()->place) {
    std::map<std::string, std::vector<const Cell*>> columns;
    for (const Change* const change : samples)
        for (const auto& [column, cell] : change->cells) columns[column].push_back(&cell);
    for (const auto& [column, values] : columns)
        if (values.size() == samples.size())
            cells.emplace(column, CellPattern(values));
        else
            irregular.insert(masked(column));
}

std::vector<std::string> RowPattern::differing_columns(const Change& change) const {
    std::vector<std::string> columns;
    for (const auto& [column, pattern] : cells) {
        const auto cell = change.cells.find(column);
        // In a table without a key, a cell that was not updated is still there, to name the row.
        if (cell == change.cells.end() ||
            cell->second.old.has_value() != pattern.example().old.has_value() ||
            !pattern.matches(cell->second))
            columns.push_back(column);
    }
    for (const auto& [column, cell] : change.cells)
        if (!cells.contains(column) && !irregular.contains(masked(column)))
            columns.push_back(column);
    return columns;
}

bool RowPattern::matches(const Change& change) const {
    return is_for(change) && differing_columns(change).empty();
}

std::vector<RowPattern> patterns_by_shape(const std::vector<const Change*>& changes) {
    std::map<std::string, std::vector<const Change*>> groups;
    for (const Change* const change : changes) groups[shape_of(*change)].push_back(change);
    std::vector<RowPattern> patterns;
    std::map<std::pair<std::string, Operation>, std::vector<const Change*>> singles;
    for (const auto& [shape, group] : groups) {
        patterns.emplace_back(group);
        if (group.size() == 1) singles[{group[0]->place, group[0]->operation}].push_back(group[0]);
    }
    // Rows with random words never have the same shape twice.
    constexpr std::size_t many = 4;
    for (const auto& [place, group] : singles)
        if (group.size() >= many) patterns.emplace_back(group);
    return patterns;
}

bool only_stamps(const RowPattern& row) {
    return row.operation == Operation::update &&
           std::ranges::all_of(row.cells, [](const auto& each) {
               return each.second.example().writes == 0 || is_time_stamp(each.second.example());
           });
}

}  // namespace redeliver::tester
