#include "tester/world/stores/compared_store.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "tester/world/stores/row_pairs.h"

namespace redeliver::tester {

const ComparedStore::StoredTable& ComparedStore::table_in(const Contents& contents,
                                                          const std::string& name) {
    static const StoredTable nothing;
    return contents.contains(name) ? contents.at(name) : nothing;
}

std::set<std::string> ComparedStore::changed_tables(const Contents& before, const Contents& after) {
    std::set<std::string> names;
    for (const auto& [name, table] : before)
        if (table.rows != table_in(after, name).rows) names.insert(name);
    for (const auto& [name, table] : after)
        if (!before.contains(name) && !table.rows.empty()) names.insert(name);
    return names;
}

std::vector<Row> ComparedStore::rows_only_in(const StoredTable& table,
                                             const StoredTable& other) const {
    std::vector<std::string> stored;
    std::ranges::set_difference(table.rows, other.rows, std::back_inserter(stored));
    std::vector<Row> rows;
    rows.reserve(stored.size());
    for (const std::string& row : stored) rows.push_back(row_of(table, row));
    return rows;
}

void ComparedStore::begin() {
    taken_ = begun_ = std::make_shared<const Contents>(read());
    if (!first_) first_ = begun_;
}

std::vector<Write> ComparedStore::take_writes() {
    if (!taken_) return {};
    const auto last = std::exchange(taken_, std::make_shared<const Contents>(read()));
    std::vector<Write> writes;
    for (const std::string& name : changed_tables(*last, *taken_)) {
        const StoredTable& before = table_in(*last, name);
        const StoredTable& after = table_in(*taken_, name);
        const std::vector<std::string>& key = after.rows.empty() ? before.key : after.key;
        std::vector<Row> removed = rows_only_in(before, after);
        std::vector<Row> added = rows_only_in(after, before);
        std::vector<std::string> changed;
        std::ranges::set_symmetric_difference(before.rows, after.rows, std::back_inserter(changed));
        const auto columns = std::make_shared<const Columns>(
            columns_of(after.rows.empty() ? before : after, changed));
        for (const RowPair& pair : pair_rows(removed, added, key)) {
            Write& write =
                writes.emplace_back(Write{.place = name, .key = key, .columns = columns});
            if (pair.removed) write.before = std::move(removed[*pair.removed]);
            if (pair.added) write.after = std::move(added[*pair.added]);
        }
    }
    return writes;
}

bool ComparedStore::undo() {
    undo_failure_.clear();
    return begun_ && go_back(!has_followers());
}

bool ComparedStore::go_back(bool may_write) {
    drop_leftovers();
    Contents tables;
    for (const std::string& name : changed_tables(*begun_, read()))
        tables[name] = table_in(*begun_, name);
    taken_ = begun_;
    return tables.empty() || (may_write && restore(tables));
}

void ComparedStore::reset(const std::string& dump) {
    if (!first_) return;
    begun_ = first_;
    if (!go_back(true)) {
        load(dump);
        taken_ = std::make_shared<const Contents>(read());
    }
    after_reset();
}

}  // namespace redeliver::tester
