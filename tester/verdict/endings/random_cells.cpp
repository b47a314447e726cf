#include "tester/verdict/endings/random_cells.h"

#include <algorithm>

#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {

void RandomCells::learn(const Ending& one, const Ending& other) {
    const auto is_same_row = [](const RowDifference& a, const RowDifference& b) {
        return a.table == b.table && a.how == b.how && a.operation == b.operation;
    };
    if (!std::ranges::equal(one.rows, other.rows, is_same_row)) return;
    for (std::size_t i = 0; i < one.rows.size(); ++i)
        for (const auto& [column, value] : one.rows[i].cells) {
            const auto second = other.rows[i].cells.find(column);
            if (second == other.rows[i].cells.end() || second->second == value) continue;
            // An amount must stay in the ending, and so must a status that a race has decided.
            const std::string both = value + " " + second->second;
            if (value.starts_with('~') || value.starts_with("old") || masked(both) == both)
                continue;
            const TextPattern pattern({value, second->second}, false);
            patterns_[{one.rows[i].table, column}].emplace(pattern.text(), pattern);
        }
}

void RandomCells::mask(Comparison& comparison) const {
    for (TableDifference& table : comparison.differences)
        for (RowDifference& row : table.details)
            for (auto& [column, value] : row.cells) {
                const auto known = patterns_.find({row.table, column});
                if (known == patterns_.end() || row.how == RowDifference::How::missing ||
                    value == "NULL")
                    continue;
                for (const auto& [text, pattern] : known->second)
                    if (pattern.matches(value)) value = text;
            }
}

}  // namespace redeliver::tester
