// Shows PostgreSQL's state in reports: the rows of each table, uncommitted changes, and lock waits.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/database/part/service.h"
#include "model/database/server/snapshot.h"
#include "sim/words.h"

namespace redeliver::model {

std::string postgres_instant_text(sim::WallTime time) {
    const sim::Duration since = time - sim::wall_start;
    if (since < sim::Duration{0}) return sim::length(since);
    return sim::moment(sim::at(since), sim::Precision::microseconds);
}

void DatabaseService::tables(std::vector<Table>& all) const {
    const database::Snapshot data = server_.snapshot();
    const std::string node(postgres_node_name);
    const auto cells = [&](std::size_t table, const database::Snapshot::Row& row) {
        std::vector<std::string> texts;
        texts.reserve(row.size());
        for (std::size_t column = 0; column < row.size(); ++column)
            if (!data.tables[table].columns[column].is_hidden)
                texts.push_back(cell_text(table, column, row[column]));
        return texts;
    };
    const auto tuple = [&](std::size_t table, const database::Snapshot::Row& row) {
        return row.empty() ? "nothing" : fmt::format("({})", fmt::join(cells(table, row), ", "));
    };
    const auto number = [](database::SessionId session) {
        return std::to_string(static_cast<std::uint64_t>(session));
    };

    for (std::size_t which = 0; which < data.tables.size(); ++which) {
        Table table{"table " + data.tables[which].name, {}, {}, node};
        for (const database::Column& column : data.tables[which].columns)
            if (!column.is_hidden) table.columns.push_back({column.name});
        for (const auto& row : data.tables[which].rows) table.rows.push_back(cells(which, row));
        all.push_back(std::move(table));
    }

    Table open{
        "open transactions", {{"change"}, {"state"}, {"table"}, {"before"}, {"after"}}, {}, node};
    for (const auto& transaction : data.transactions) {
        const bool is_open = transaction.state == database::Snapshot::Transaction::State::open;
        std::size_t count = 0;
        for (const auto& change : transaction.changes) {
            const std::size_t which = index(change.table);
            open.rows.push_back(
                {fmt::format("session {} #{}", number(transaction.session), ++count),
                 is_open ? "open" : "aborted", data.tables[which].name, tuple(which, change.before),
                 tuple(which, change.after)});
        }
    }
    if (!open.rows.empty()) all.push_back(std::move(open));

    Table waits{"waiting for a lock",
                {{"session"}, {"blocked by"}, {"since", Column::Shows::instant}},
                {},
                node};
    for (const auto& wait : data.waits)
        waits.rows.push_back(
            {number(wait.session), number(wait.blocker), postgres_instant_text(wait.since)});
    if (!waits.rows.empty()) all.push_back(std::move(waits));
}

}  // namespace redeliver::model
