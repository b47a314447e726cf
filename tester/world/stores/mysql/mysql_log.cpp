#include "tester/world/stores/mysql/mysql_log.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/algorithm/string/replace.hpp>

namespace redeliver::tester {
namespace {

/// MySQL turns a timeout of 0 into its minimum of one second, and would take counters from a cache.
constexpr const char* mysql_session = R"(
set sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'; set names utf8mb4;
set character_set_results = null, time_zone = '+00:00', autocommit = 1, foreign_key_checks = 0,
    lock_wait_timeout = 0, innodb_lock_wait_timeout = 1 /*!80000 , information_schema_stats_expiry = 0 */;
set session transaction isolation level read committed)";

constexpr const char* mysql_counters = R"(
select table_schema, table_name, auto_increment, @@auto_increment_increment from information_schema.tables
where auto_increment < pow(2, 63) and table_type = 'BASE TABLE' and table_schema )";

Column::Type type_of_kind(MysqlColumn::Kind kind) {
    using enum MysqlColumn::Kind;
    if (kind == number || kind == real) return Column::Type::number;
    return kind == time ? Column::Type::time : Column::Type::other;
}

/// In lower case, with one blank before and after each word.
std::string spaced_words(std::string_view text) {
    std::string words = " ";
    for (const char c : std::string(text) + ' ')
        if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_')
            words += static_cast<char>(std::tolower(c));
        else if (words.back() != ' ')
            words += ' ';
    return words;
}

std::string_view without_leading_comments(std::string_view text) {
    while (true) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
        if (!text.starts_with("--") && !text.starts_with('#') && !text.starts_with("/* "))
            return text;
        const std::string_view end = text.front() == '/' ? "*/" : "\n";
        if (!text.contains(end)) return text;
        text.remove_prefix(text.find(end) + end.size());
    }
}

}  // namespace

MysqlLog::MysqlLog(const StorePrograms& programs, const PrivateFolder& folder,
                   const std::string& socket, std::string main_database)
    : folder_(folder),
      main_database_(std::move(main_database)),
      connection_(programs, socket, mysql_session) {}

void MysqlLog::start() {
    // A server may fold names to lower case.
    main_database_ =
        connection_.value(fmt::format("select if(@@lower_case_table_names, lower({0}), {0})",
                                      "_utf8mb4 " + hex_literal(main_database_)));
    reader_.emplace(folder_ / "binlog.index");
    mirror_file_.open(folder_ / "mirror",
                      std::ios::in | std::ios::out | std::ios::trunc | std::ios::binary);
    read_catalog();
    for (auto& [id, mirror] : mirrors_) mirror.fill(connection_);
    for (const auto& [id, table] : catalog_.tables)
        for (const MysqlCascade& cascade : table.cascades)
            if (cascade.on_delete) mirrors_.at(cascade.child).prepare_lookups(cascade.child_column);
    suspects_.clear();
}

void MysqlLog::read_catalog() {
    catalog_ = MysqlCatalog::read(connection_);
    for (const auto& [id, table] : catalog_.tables) {
        Columns columns;
        for (const MysqlColumn& column : table.columns)
            columns[column.name] = {type_of_kind(column.kind),
                                    table.automatic.contains(column.name)};
        for (const auto& [name, parent] : table.parents)
            columns[name].references = place_of(parent);
        columns_[id] = std::make_shared<const Columns>(std::move(columns));
    }
    for (const auto& [id, table] : catalog_.tables)
        if (mirrors_.try_emplace(id, mirror_file_, table).second) suspects_.insert(id);
    for (const auto& [id, mirror] : mirrors_)
        if (!catalog_.tables.contains(id) ||
            catalog_.tables.at(id).columns != mirror.definition().columns)
            suspects_.insert(id);
}

void MysqlLog::consider_statements(const binlog::Events& events) {
    bool suspects_all = events.has_gap;
    bool has_ddl = false;
    for (const std::string& statement : events.statements) {
        const std::string words = spaced_words(without_leading_comments(statement));
        const auto is = [&](std::initializer_list<const char*> starts) {
            return std::ranges::any_of(starts, [&](const char* start) {
                return words.starts_with(fmt::format(" {} ", start));
            });
        };
        if (is({"begin", "commit", "savepoint", "flush", "analyze", "optimize"})) continue;
        if (is({"xa", "rollback"})) {
            // The log may have rows that are not committed, or that were committed only now.
            suspects_.insert(written_.begin(), written_.end());
            continue;
        }
        has_ddl = true;
        // A session can log its writes as statements, which may run triggers and functions.
        suspects_all |= !is({"create", "alter", "drop", "truncate", "rename"});
        if (is({"create"}) && !is({"create or replace"})) continue;
        const bool is_about_database =
            is({"drop database", "drop schema", "create or replace database",
                "create or replace schema"});
        for (const auto& [id, mirror] : mirrors_)
            if (words.contains(spaced_words(is_about_database ? id.database : id.name)))
                suspects_.insert(id);
    }
    if (has_ddl || suspects_all) read_catalog();
    if (suspects_all)
        for (const auto& [id, mirror] : mirrors_) suspects_.insert(id);
}

std::string MysqlLog::place_of(const TableId& table) const {
    return table.database == main_database_ ? table.name : table.database + "." + table.name;
}

RowChange MysqlLog::blank_change(const TableId& table) const {
    return {.table = table,
            .write = {.place = place_of(table),
                      .key = mirrors_.at(table).definition().key(),
                      .columns = columns_.at(table)}};
}

void MysqlLog::add_events(const binlog::Events& events, std::vector<RowChange>& changes) {
    for (const binlog::RowsEvent& event : events.rows) written_.insert(event.table);
    consider_statements(events);
    for (const binlog::RowsEvent& event : events.rows) {
        if (!catalog_.tables.contains(event.table)) continue;
        const MysqlTable& table = catalog_.tables.at(event.table);
        MysqlMirror& mirror = mirrors_.at(event.table);
        auto rows = table.is_versioned || table.columns != mirror.definition().columns
                        ? std::nullopt
                        : event.decode(table);
        if (!rows) {
            suspects_.insert(event.table);
            if (event.has_before)
                for (const MysqlCascade& cascade : table.cascades) suspects_.insert(cascade.child);
            continue;
        }
        for (RowChange& change : *rows) {
            mirror.add(change);
            if (event.checks_foreign_keys) follow_cascades(change);
            change.write = blank_change(event.table).write;
            changes.push_back(std::move(change));
        }
    }
}

void MysqlLog::follow_cascades(const RowChange& change) {
    if (!change.before || !catalog_.tables.contains(change.table)) return;
    const MysqlTable& table = catalog_.tables.at(change.table);
    for (const MysqlCascade& cascade : table.cascades) {
        if (!(change.after ? cascade.on_update : cascade.on_delete)) continue;
        const std::size_t column = cascade.parent_column;
        const Cells cells = decode_cells(*change.before);
        if (cells.size() != table.columns.size() || table.columns[column].is_left_out() ||
            (change.after && cells[column] != decode_cells(*change.after).at(column)))
            suspects_.insert(cascade.child);
        else if (!change.after && cells[column])
            orphans_[cascade.child][cascade.child_column].insert(*cells[column]);
    }
}

void MysqlLog::compare(const TableId& table, std::vector<RowChange>& changes) {
    const bool is_suspect = suspects_.erase(table) > 0;
    const auto orphans = orphans_.extract(table);
    if (!mirrors_.contains(table)) return;
    MysqlMirror& mirror = mirrors_.at(table);
    const MysqlTable& before = mirror.definition();
    const MysqlTable* const now =
        catalog_.tables.contains(table) ? &catalog_.tables.at(table) : nullptr;

    const bool is_redefined = now == nullptr || now->columns != before.columns;
    std::set<std::string> unlogged_keys;
    const auto note_keys = [&](const RowBalance& rows) {
        unlogged_keys.clear();
        for (const auto& [row, copies] : rows) unlogged_keys.insert(before.condition_for(row));
    };
    const auto overlaps = [&](const RowChange& change) {
        const auto is_unlogged = [&](const auto& row) {
            return row && unlogged_keys.contains(before.condition_for(*row));
        };
        return change.table == table &&
               (is_redefined || is_unlogged(change.before) || is_unlogged(change.after));
    };
    auto balance = is_suspect ? std::nullopt : mirror.difference_at(connection_, orphans.mapped());
    if (balance) note_keys(*balance);
    if (!balance || std::ranges::any_of(changes, overlaps)) {
        balance = mirror.difference(connection_, now);
        note_keys(*balance);
    }
    // An update of a key links two keys.
    for (std::size_t count = 0; std::exchange(count, unlogged_keys.size()) != unlogged_keys.size();)
        for (const RowChange& change : changes)
            if (change.before && change.after && overlaps(change))
                unlogged_keys.insert(
                    {before.condition_for(*change.before), before.condition_for(*change.after)});
    // The order of a row's logged and unlogged changes is unknown, so they become one change.
    for (const RowChange& change : changes) {
        if (!overlaps(change)) continue;
        add_to(*balance, change);
        mirror.add({table, change.after, change.before});
        if (change.after) follow_cascades({table, change.after});
        if (change.before) follow_cascades({table, change.before});
    }
    std::erase_if(changes, overlaps);
    for (RowChange& change : changes_of(
             *balance, blank_change(table),
             [&](const std::string& row) { return before.decode(connection_, row); },
             [&](const std::string& row) {
                 return (now == nullptr ? before : *now).decode(connection_, row);
             })) {
        mirror.add(change);
        follow_cascades(change);
        changes.push_back(std::move(change));
    }
    if (now == nullptr)
        mirrors_.erase(table);
    else
        mirror.redefine(*now);
}

std::vector<RowChange> MysqlLog::read() {
    std::vector<RowChange> changes;
    std::set<TableId> compared;
    std::set<TableId> locked;
    binlog::Events events = reader_->read();
    events.has_gap |= compares_all_;
    do {
        // A comparison may already have seen a write that was committed while it ran.
        for (const binlog::RowsEvent& event : events.rows)
            if (compared.contains(event.table)) suspects_.insert(event.table);
        add_events(events, changes);
        compared.clear();
        while (!suspects_.empty() || !orphans_.empty()) {
            const TableId table = suspects_.empty() ? orphans_.begin()->first : *suspects_.begin();
            compared.insert(table);
            try {
                compare(table, changes);
            } catch (const SqlError& error) {
                if (!error.is_lock_timeout) throw;
                locked.insert(table);
            }
        }
        events = compared.empty() ? binlog::Events() : reader_->read();
    } while (!events.rows.empty() || !events.statements.empty() || events.has_gap);
    suspects_ = std::move(locked);

    for (RowChange& change : changes) {
        if (change.write.before || change.write.after) continue;
        const MysqlTable& table = mirrors_.at(change.table).definition();
        if (change.before) change.write.before = table.decode(connection_, *change.before);
        if (change.after) change.write.after = table.decode(connection_, *change.after);
    }
    return changes;
}

void MysqlLog::revert_rows(const TableBalances& tables) {
    connection_.ask("begin");
    for (const auto& [id, balance] : tables) {
        const MysqlTable& table = catalog_.tables.at(id);
        for (const auto& [row, copies] : balance)
            if (copies > 0)
                connection_.ask(fmt::format("delete from {} where {} limit {}", table.sql_name,
                                            table.condition_for(row), copies));
        for (const auto& [row, copies] : balance)
            for (std::int64_t i = 0; i > copies; --i) connection_.ask(table.insertion_of(row));
    }
    connection_.ask("commit");
}

/// No setting keeps a trigger from firing, so the user's triggers are dropped for the moment.
bool MysqlLog::revert(const TableBalances& tables) {
    if (!suspects_.empty()) return false;
    std::vector<std::string> locks;
    std::string drops;
    std::vector<std::string> creations;
    for (const auto& [id, balance] : tables) {
        const MysqlTable& table = catalog_.tables.at(id);
        if (table.is_versioned) return false;
        if (!table.triggers.empty()) locks.push_back(table.sql_name + " write");
        for (const std::string& trigger : table.triggers) {
            const std::string name = mysql_name({id.database, trigger});
            const Cells shown = connection_.ask("show create trigger " + name).at(0);
            drops += fmt::format("drop trigger {};", name);
            creations.push_back(
                fmt::format("set names utf8mb4; use {}; set sql_mode = '{}', character_set_client "
                            "= '{}', collation_connection = '{}'",
                            mysql_name({id.database}), *shown[1], *shown[3], *shown[4]));
            // Without grant tables, MariaDB records a definer that it does not accept.
            creations.push_back(
                boost::replace_first_copy(*shown[2], "CREATE DEFINER=`` ", "CREATE "));
        }
    }
    if (drops.empty()) {
        revert_rows(tables);
        return true;
    }
    connection_.ask(fmt::format("set lock_wait_timeout = 1, sql_log_bin = 0; lock tables {}",
                                fmt::join(locks, ", ")));
    try {
        connection_.ask(drops + "unlock tables; set sql_log_bin = 1");
        revert_rows(tables);
        connection_.ask("set sql_log_bin = 0");
        for (const std::string& statement : creations) connection_.ask(statement);
    } catch (const SqlError&) {
        // The schema now lacks triggers, so the dump will be loaded.
        read_catalog();
        throw;
    }
    // The next session has the usual settings again.
    connection_.close();
    return true;
}

void MysqlLog::drop(const TableId& table) {
    connection_.ask(
        fmt::format("drop {} {}", table.name.empty() ? "database" : "table", mysql_name(table)));
}

Sequences MysqlLog::sequences() try {
    Sequences all;
    for (const Cells& row : connection_.ask(std::string(mysql_counters) + is_mysql_user_database))
        all[{*row[0], *row[1]}] = {std::stoll(*row[2]), std::stoll(*row[3])};
    return all;
} catch (const SqlError& error) {
    if (!error.is_lock_timeout) throw;
    return {};
}

void MysqlLog::set_next(const TableId& sequence, std::int64_t next) {
    // InnoDB's own threads may lock a table for a moment after it was written.
    connection_.ask(fmt::format(
        "set sql_log_bin = 0, lock_wait_timeout = 1; alter table {} auto_increment = {}; "
        "set sql_log_bin = 1, lock_wait_timeout = 0",
        mysql_name(sequence), next));
}

bool MysqlLog::roll_back_prepared() try {
    for (const Cells& row : connection_.ask("xa recover")) {
        const std::size_t global_size = std::stoul(*row[1]);
        connection_.ask(fmt::format("xa rollback {}, {}, {}",
                                    hex_literal(row[3]->substr(0, global_size)),
                                    hex_literal(row[3]->substr(global_size)), *row[0]));
    }
    return true;
} catch (const SqlError&) {
    // Only its own session may end a transaction while that session is connected.
    return false;
}

}  // namespace redeliver::tester
