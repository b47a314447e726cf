#include "reports/steps/state_tables.h"

#include <algorithm>
#include <charconv>

#include "reports/steps/table_comparison.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

/// A copy of the tables in which each age column shows the elapsed time instead of a timestamp.
std::vector<model::Table> with_ages(const scenarios::StateSnapshot& state) {
    using std::chrono::milliseconds;
    std::vector<model::Table> tables = state.tables;
    for (model::Table& table : tables) {
        const auto clock = state.clocks.find(table.node);
        const auto now = std::chrono::floor<milliseconds>(
            clock == state.clocks.end() ? state.at.time_since_epoch() : clock->second);
        for (std::size_t column = 0; column < table.columns.size(); ++column) {
            if (table.columns[column].shows != model::Column::Shows::age) continue;
            for (std::vector<std::string>& row : table.rows) {
                std::string& cell = row.at(column);
                std::int64_t since = 0;
                if (std::from_chars(cell.data(), cell.data() + cell.size(), since).ec ==
                    std::errc{})
                    cell = length(std::max(now - milliseconds{since}, milliseconds{0}));
            }
        }
    }
    return tables;
}

}  // namespace

std::vector<StateTable> state_tables(const explore::StateChange& change) {
    return compare_tables(with_ages(change.before), with_ages(change.after));
}

}  // namespace redeliver::reports
