#include "reports/trace/table_changes.h"

#include <algorithm>
#include <array>
#include <utility>

namespace redeliver::reports {

namespace {

const model::Table* table_with_title(const std::vector<model::Table>& tables,
                                     const std::string& title) {
    const auto found = std::ranges::find(tables, title, &model::Table::title);
    return found == tables.end() ? nullptr : &*found;
}

/// The row changes that turn `before` into `after`. Both must be sorted in the same way, by a first
/// cell that is unique.
std::vector<RowChange> changes_of_rows(const model::Table& before, const model::Table& after) {
    using Kind = RowChange::Kind;
    const auto is_gone = [&](const std::vector<std::string>& row) {
        return std::ranges::none_of(after.rows,
                                    [&](const auto& each) { return each.front() == row.front(); });
    };
    std::vector<RowChange> changes;
    std::uint32_t place = 0;
    auto old = before.rows.begin();
    for (const auto& row : after.rows) {
        // Most rows stay where they are, so the search among all rows is rarely needed.
        const auto is_next = [&] {
            return old != before.rows.end() && old->front() == row.front();
        };
        for (; !is_next() && old != before.rows.end() && is_gone(*old); ++old)
            changes.push_back({Kind::erase, place, {}});
        if (is_next()) {
            if (*old != row) changes.push_back({Kind::replace, place, row});
            ++old;
        } else {
            changes.push_back({Kind::insert, place, row});
        }
        ++place;
    }
    for (; old != before.rows.end(); ++old) changes.push_back({Kind::erase, place, {}});
    return changes;
}

void describe_new_table(const model::Table& table, TableChange& change) {
    constexpr std::array<std::string_view, 4> shows = {"text", "message", "instant", "age"};
    change.node = table.node;
    for (const model::Column& column : table.columns) {
        change.columns.push_back(column.name);
        change.shows.emplace_back(shows.at(static_cast<std::size_t>(column.shows)));
        if (!column.is_compared) change.not_compared.push_back(column.name);
    }
}

}  // namespace

std::vector<TableChange> table_changes(const std::vector<model::Table>& before,
                                       const std::vector<model::Table>& after) {
    using Kind = TableChange::Kind;
    std::vector<TableChange> changes;
    for (const model::Table& table : before)
        if (table_with_title(after, table.title) == nullptr)
            changes.push_back(
                {.kind = Kind::drop, .title = table.title, .columns = {}, .rows = {}});
    for (std::uint32_t place = 0; place < after.size(); ++place) {
        const model::Table& table = after[place];
        const model::Table* const was = table_with_title(before, table.title);
        TableChange change{
            .kind = was == nullptr ? Kind::create : Kind::change,
            .title = table.title,
            .place = was == nullptr ? place : 0,
            .columns = {},
            .rows = changes_of_rows(
                was == nullptr ? model::Table{table.title, table.columns} : *was, table)};
        if (was == nullptr) describe_new_table(table, change);
        if (was == nullptr || !change.rows.empty()) changes.push_back(std::move(change));
    }
    return changes;
}

}  // namespace redeliver::reports
