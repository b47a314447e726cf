#include "tester/stores/logged_store.h"

#include <utility>

namespace redeliver::tester {

void LoggedStore::collect() {
    if (!first_) return;
    for (RowChange& change : log().read()) {
        for (Savepoint* const savepoint : {&*first_, &begun_}) {
            RowBalance& rows = savepoint->changed_since[change.table];
            add_to(rows, change);
            if (rows.empty()) savepoint->changed_since.erase(change.table);
        }
        writes_.push_back(std::move(change.write));
    }
}

void LoggedStore::begin() {
    if (!first_) {
        log().install();
        log().start();
        first_ = {log().schema()};
    }
    collect();
    writes_.clear();
    begun_ = {log().schema()};
}

std::vector<Write> LoggedStore::take_writes() {
    collect();
    return std::exchange(writes_, {});
}

bool LoggedStore::go_back_to(Savepoint& savepoint) try {
    log().roll_back_prepared();
    collect();
    if (log().schema() != savepoint.schema) return false;
    std::erase_if(savepoint.changed_since, [&](const auto& table) {
        return !savepoint.schema.tables.contains(table.first);
    });
    if (!log().revert(savepoint.changed_since)) return false;
    // The server logs these writes too, which proves that they have cancelled the others exactly.
    collect();
    return savepoint.changed_since.empty();
} catch (const SqlError&) {
    // A client holds a lock, or a constraint is in the way.
    return false;
}

bool LoggedStore::undo() {
    const bool is_undone = first_ && go_back_to(begun_);
    writes_.clear();
    return is_undone;
}

void LoggedStore::drop_all_but(const Schema& wanted) try {
    collect();
    for (const TableId& table : log().schema().tables)
        if (!wanted.tables.contains(table) &&
            (table.name.empty() || wanted.tables.contains({table.database})))
            log().drop(table);
} catch (const SqlError&) {
    // The schema still differs, so the dump will be loaded.
    return;
}

void LoggedStore::reset(const std::string& dump) {
    if (first_) {
        drop_all_but(first_->schema);
        if (go_back_to(*first_)) {
            begun_ = *first_;
        } else {
            first_.reset();
            reload(dump);
        }
        writes_.clear();
    }
    log().install();
}

}  // namespace redeliver::tester
