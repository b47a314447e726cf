#include "tester/world/stores/logged_store.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace redeliver::tester {

void LoggedStore::collect() {
    if (!first_) return;
    for (RowChange& change : log().read()) {
        for (Savepoint* const savepoint : {&*first_, &begun_}) {
            RowBalance& rows = savepoint->changed_since[change.table];
            add_to(rows, change);
            if (rows.empty()) savepoint->changed_since.erase(change.table);
        }
        places_[change.table] = change.write.place;
        writes_.push_back(std::move(change.write));
    }
    std::ranges::move(take_messages(), std::back_inserter(writes_));
}

void LoggedStore::begin() {
    if (!first_) {
        log().install();
        log().start();
        first_ = {log().schema(), log().sequences()};
    }
    collect();
    writes_.clear();
    begun_ = {log().schema(), log().sequences()};
    unused_sequences_.insert(begun_.sequences.begin(), begun_.sequences.end());
    after_begin();
}

void LoggedStore::spread_keys() {
    if (!first_) return;
    for (const auto& [id, sequence] : log().sequences()) {
        if (unused_sequences_.try_emplace(id, sequence).first->second.next == sequence.next)
            continue;
        const std::int64_t count =
            skipped_values_.try_emplace(id, std::ssize(skipped_values_)).first->second;
        std::int64_t next = 0;
        if (count == 0 || __builtin_mul_overflow(count, sequence.increment, &next) ||
            __builtin_add_overflow(next, sequence.next, &next))
            continue;
        try {
            log().set_next(id, next);
        } catch (const SqlError& error) {
            if (!error.is_lock_timeout) throw;
        }
    }
}

/// A sequence that a trial has restarted would hand out the keys of the restored rows again.
void LoggedStore::restore_sequences(const Sequences& earlier) {
    if (earlier.empty()) return;
    for (const auto& [id, now] : log().sequences()) {
        if (!earlier.contains(id)) continue;
        const std::int64_t next = earlier.at(id).next;
        if (now.increment > 0 ? now.next < next : now.next > next) log().set_next(id, next);
    }
}

std::vector<Write> LoggedStore::take_writes() {
    collect();
    return std::exchange(writes_, {});
}

/// The server logs the undo too, which proves that it has cancelled the writes exactly.
bool LoggedStore::cancel_writes(Savepoint& savepoint) {
    // The statement of a killed client may commit during the first attempt.
    for (int attempt = 0; attempt < 2; ++attempt) {
        if (!log().revert(savepoint.changed_since)) return false;
        collect();
        if (savepoint.changed_since.empty()) return true;
    }
    std::set<std::string> places;
    for (const auto& [table, rows] : savepoint.changed_since)
        if (!log().is_derived(table)) places.insert(places_.at(table));
    if (!places.empty())
        undo_failure_ =
            fmt::format("the undo did not cancel the writes to {}", fmt::join(places, ", "));
    return false;
}

bool LoggedStore::go_back_to(Savepoint& savepoint) try {
    if (!log().roll_back_prepared()) return false;
    collect();
    if (log().schema() != savepoint.schema) return false;
    std::erase_if(savepoint.changed_since, [&](const auto& table) {
        return !savepoint.schema.tables.contains(table.first);
    });
    if (!cancel_writes(savepoint)) return false;
    restore_sequences(savepoint.sequences);
    return true;
} catch (const SqlError& error) {
    if (!error.is_lock_timeout) undo_failure_ = error.what();
    return false;
}

bool LoggedStore::undo() {
    undo_failure_.clear();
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
        const std::string last_failure = undo_failure_;
        if (go_back_to(*first_)) {
            begun_ = *first_;
        } else {
            first_.reset();
            const Sequences reached = log().sequences();
            load(dump);
            restore_sequences(reached);
        }
        undo_failure_ = last_failure;
        writes_.clear();
    }
    log().install();
}

}  // namespace redeliver::tester
