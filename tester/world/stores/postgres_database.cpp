#include "tester/world/stores/postgres_database.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include "tester/durations.h"

#include "tester/world/stores/postgres_server.h"
#include "tester/world/stores/postgres_triggers.h"

namespace redeliver::tester {
namespace {

constexpr const char* take_entries = R"(
with taken as (delete from information_schema.redeliver_log returning ctid id, *)
select kind, rel, shape, old_row, new_row, old_version, new_version, (extract(epoch from at) * 1000000)::bigint
from taken order by at, id)";

/// Only a table that must be compared has a shape.
constexpr const char* postgres_tables = R"(
select rel, rel::regclass, relkind,
    case when is_logged is null and relkind <> 'p' and relispopulated then information_schema.redeliver_shape(rel) end
from information_schema.redeliver_tables
union all
select rel::oid, rel, 'r', information_schema.redeliver_shape(rel)
from unnest('{pg_largeobject, pg_largeobject_metadata}'::regclass[]) rel)";

/// It goes by names, because a service may drop and create a view or a function at every start.
constexpr const char* postgres_definitions = R"(
with spaces as (select oid, nspname from pg_namespace where nspname !~ '^pg_' and nspname <> 'information_schema'),
     relations as (select c.oid, concat(c.oid::regclass, relkind, relispopulated, relispartition) name
                   from pg_class c join spaces s on s.oid = relnamespace)
select md5(concat(string_agg(line, ',' order by line collate "C"))) from (
    select nspname::text from spaces
    union all select concat_ws(' ', name, attnum, attname, format_type(atttypid, atttypmod), attnotnull)
        from relations r join pg_attribute on attrelid = r.oid where attnum > 0 and not attisdropped
    union all select name || conname from relations r join pg_constraint on conrelid = r.oid
    union all select concat(name, tgname, tgenabled) from relations r join pg_trigger on tgrelid = r.oid where not tgisinternal
    union all select concat(nspname, proname) from spaces s join pg_proc on pronamespace = s.oid
    union all select concat(nspname, typname) from spaces s join pg_type on typnamespace = s.oid
    union all select concat(enumtypid::regtype, enumlabel) from pg_enum) lines (line))";

/// A foreign key of any partition counts for the whole table, and a column's shortest key wins.
/// With the table's oid in place of 0, pg_get_expr would wait for a client's lock.
constexpr const char* postgres_columns = R"(
select a.attname, typcategory,
    a.attidentity <> '' or coalesce(case when a.attgenerated = '' then pg_get_expr(adbin, 0) end, typdefault)
        ~ '\m(nextval|gen_random_uuid|gen_random_bytes|uuid_generate_v(1|1mc|4|7)|uuidv[47])\(',
    (select split_part(information_schema.redeliver_shape(confrelid), chr(1), 1)
     from pg_constraint join pg_attribute k on k.attrelid = conrelid and k.attnum = any(conkey)
     where contype = 'f' and k.attname = a.attname and coalesce(pg_partition_root(conrelid)::oid, conrelid) = a.attrelid
     order by cardinality(conkey), conname limit 1)
from pg_attribute a join pg_type t on t.oid = a.atttypid left join pg_attrdef on (adrelid, adnum) = (a.attrelid, a.attnum)
where a.attrelid = coalesce(pg_partition_root({0})::oid, {0}) and a.attnum > 0 and not a.attisdropped)";

/// A row of redeliver_log.
struct LogEntry {
    std::string kind;
    std::string oid;
    std::string shape;
    std::optional<std::string> before;
    std::optional<std::string> after;
    std::string old_version;
    std::string new_version;
    TimeOfDay clock;
};

/// A statement's triggers fire when it has written all its rows. So the user's trigger for one row
/// may change the next before that is logged. Each entry goes after the one that made its old row.
std::vector<LogEntry*> in_order_of_versions(std::vector<LogEntry>& entries) {
    std::map<std::string, LogEntry*> makers;
    for (LogEntry& entry : entries)
        if (entry.after) makers.emplace(entry.oid + entry.new_version, &entry);
    std::set<const LogEntry*> placed;
    std::vector<LogEntry*> ordered;
    for (LogEntry& entry : entries) {
        const auto start = std::ssize(ordered);
        for (LogEntry* next = &entry; next != nullptr && placed.insert(next).second;
             next = makers[next->oid + next->old_version])
            ordered.push_back(next);
        std::reverse(ordered.begin() + start, ordered.end());
    }
    return ordered;
}

struct ShapeColumn {
    char role;
    char type;
    std::string name;
};

/// Reads the result of redeliver_shape.
std::vector<ShapeColumn> columns_in_shape(const std::string& shape) {
    std::vector<ShapeColumn> columns;
    for (std::size_t at = shape.find('\1'), end = 0; at != std::string::npos; at = end) {
        end = shape.find('\1', at + 1);
        columns.push_back({shape.at(at + 1), shape.at(at + 2), shape.substr(at + 3, end - at - 3)});
    }
    return columns;
}

/// Reads `(1,,"say ""hi""")`.
Cells cells_of_record(std::string_view record) {
    Cells cells(1);
    bool is_quoted = false;
    for (std::size_t at = 1; at + 1 < record.size(); ++at) {
        const char c = record[at];
        if (c == ',' && !is_quoted) {
            cells.emplace_back();
            continue;
        }
        std::string& cell = cells.back() ? *cells.back() : cells.back().emplace();
        if (c == '\\' || (is_quoted && c == '"' && record[at + 1] == '"'))
            cell += record[++at];
        else if (c == '"')
            is_quoted = !is_quoted;
        else
            cell += c;
    }
    return cells;
}

/// A generated column only repeats other columns.
Row row_of_record(const std::string& shape, const std::string& record) {
    const std::vector<ShapeColumn> columns = columns_in_shape(shape);
    Cells cells = cells_of_record(record);
    Row row;
    for (std::size_t i = 0; i < std::min(cells.size(), columns.size()); ++i) {
        auto& cell = cells[i];
        if (cell && columns[i].type == 'b') cell = cell == "t" ? "true" : "false";
        if (cell && columns[i].type == 'c') cell->erase(cell->find_last_not_of(' ') + 1);
        if (columns[i].role != 'g')
            add_cell(row, columns[i].name, std::move(cell).value_or("NULL"));
    }
    return row;
}

std::string ctid_in(const std::string& version) { return version.substr(0, version.find(')') + 1); }

std::string limit_on_lock_waits() {
    return fmt::format("set local lock_timeout = {};", timing::undo_lock.count());
}

std::string array_of(std::vector<std::string> texts, const char* type) {
    for (std::string& text : texts) text = sql_quoted(text, '\'');
    return fmt::format("array[{}]::{}[]", fmt::join(texts, ","), type);
}

}  // namespace

PostgresDatabase::PostgresDatabase(const StorePrograms& programs, const std::string& socket,
                                   std::string name, std::string prefix)
    : name_(std::move(name)),
      prefix_(std::move(prefix)),
      connection_(programs, socket,
                  {{"user", PostgresServer::administrator},
                   {"database", name_},
                   // The triggers take over these settings.
                   {"search_path", "pg_catalog,pg_temp"},
                   {"DateStyle", "ISO"},
                   {"IntervalStyle", "postgres"},
                   {"TimeZone", "UTC"},
                   {"extra_float_digits", "3"},
                   {"bytea_output", "hex"},
                   {"standard_conforming_strings", "on"},
                   // A replica runs neither the user's triggers nor checks of foreign keys.
                   {"session_replication_role", "replica"},
                   // The user's database may have other defaults.
                   {"client_encoding", "UTF8"},
                   {"statement_timeout", "0"},
                   {"lock_timeout", "0"},
                   {"default_transaction_isolation", "read committed"},
                   {"default_transaction_read_only", "off"}}) {}

void PostgresDatabase::install() {
    if (connection_.value("select to_regclass('information_schema.redeliver_log')").empty())
        connection_.ask(postgres_triggers);
    connection_.ask("select information_schema.redeliver_attach(false)");
}

void PostgresDatabase::start() {
    connection_.ask(
        "select information_schema.redeliver_start(), information_schema.redeliver_shrink_log()");
    list_tables();
    for (auto& [oid, table] : compared_) {
        connection_.for_each(
            fmt::format("select concat(t.ctid, t.xmin), {} from only {} t", table.row_text,
                        table.sql_name),
            [&rows = table.rows](Cells& row) { rows[*row[0]] = std::move(*row[1]); });
        table.may_differ = !table.is_view;
    }
}

RowChange PostgresDatabase::blank_change(const std::string& oid, const std::string& shape) {
    RowChange change = {.table = {name_, oid},
                        .write = {.place = prefix_ + shape.substr(0, shape.find('\1'))}};
    for (const ShapeColumn& column : columns_in_shape(shape))
        if (column.role == 'k') change.write.key.push_back(column.name);
    auto& columns = columns_[change.write.place];
    if (!columns || (columns->empty() && tables_.contains(oid))) columns = read_columns(oid);
    change.write.columns = columns;
    return change;
}

/// A table that was dropped has none.
std::shared_ptr<const Columns> PostgresDatabase::read_columns(const std::string& oid) {
    using enum Column::Type;
    Columns columns;
    for (const Cells& row : connection_.ask(fmt::format(fmt::runtime(postgres_columns), oid)))
        columns[row[0].value()] = {.type = row[1] == "N"   ? number
                                           : row[1] == "D" ? time
                                                           : other,
                                   .is_generated = row[2] == "t",
                                   .references = row[3] ? prefix_ + row[3].value() : ""};
    return std::make_shared<const Columns>(std::move(columns));
}

std::vector<RowChange> PostgresDatabase::changes_in(const std::string& oid, const Compared& table,
                                                    const RowBalance& balance) {
    const auto decode = [&](const std::string& record) {
        return row_of_record(table.shape, record);
    };
    return changes_of(balance, blank_change(oid, table.shape), decode, decode);
}

std::vector<RowChange> PostgresDatabase::list_tables() {
    const std::vector<Cells> listed = connection_.ask(postgres_tables);
    definitions_.clear();
    tables_.clear();
    columns_.clear();
    auto gone = std::exchange(compared_, {});
    for (const Cells& row : listed) {
        tables_.insert(*row[0]);
        if (!row[3]) continue;
        compared_.insert(gone.extract(*row[0]));
        Compared& table = compared_[*row[0]];
        table.sql_name = *row[1];
        table.is_view = row[2] == "m";
        table.shape = *row[3];
        table.row_text =
            connection_.value(fmt::format("select information_schema.redeliver_row({})", *row[0]));
    }
    std::vector<RowChange> changes;
    for (const auto& [oid, table] : gone) {
        RowBalance balance;
        for (const auto& [version, row] : table.rows) add_to(balance, row, -1);
        std::ranges::move(changes_in(oid, table, balance), std::back_inserter(changes));
    }
    return changes;
}

/// Only the versions that are new are read in full.
std::vector<RowChange> PostgresDatabase::compare(const std::string& oid, Compared& table) {
    if (connection_.value(fmt::format("select information_schema.redeliver_is_locked({})", oid)) ==
        "t") {
        is_behind_ = true;
        return {};
    }
    const std::vector<std::string> versions =
        connection_.lines("select concat(ctid, xmin) from only " + table.sql_name);
    auto gone = std::exchange(table.rows, {});
    std::vector<std::string> new_ctids;
    for (const std::string& version : versions)
        if (!table.rows.insert(gone.extract(version)).inserted)
            new_ctids.push_back(ctid_in(version));
    RowBalance balance;
    for (const auto& [version, row] : gone) {
        add_to(balance, row, -1);
        forget_position(oid, row, version);
    }
    if (!new_ctids.empty())
        connection_.for_each(
            fmt::format("select concat(t.ctid, t.xmin), {} from only {} t where t.ctid = any({})",
                        table.row_text, table.sql_name, array_of(new_ctids, "tid")),
            [&](const Cells& row) {
                table.rows[*row[0]] = *row[1];
                add_to(balance, *row[1], 1);
                if (!table.is_view) remember_position(oid, *row[1], *row[0]);
            });
    table.may_differ = !table.is_view;
    return changes_in(oid, table, balance);
}

void PostgresDatabase::remember_position(const std::string& oid, const std::string& row,
                                         const std::string& version) {
    positions_[oid].emplace(row, ctid_in(version));
}

void PostgresDatabase::forget_position(const std::string& oid, const std::string& row,
                                       const std::string& version) {
    auto& positions = positions_[oid];
    const auto [first, last] = positions.equal_range(row);
    const auto found = std::find_if(
        first, last, [ctid = ctid_in(version)](const auto& each) { return each.second == ctid; });
    if (found != last) positions.erase(found);
}

std::vector<RowChange> PostgresDatabase::read() {
    std::vector<LogEntry> entries;
    connection_.for_each(connection_.frequent(take_entries), [&](Cells& row) {
        entries.push_back({*row[0], row[1].value_or(""), row[2].value_or(""), std::move(row[3]),
                           std::move(row[4]), row[5].value_or(""), row[6].value_or(""),
                           TimeOfDay(std::chrono::microseconds{std::stoll(*row[7])})});
    });
    // An extension can create a table without firing the event triggers.
    const Cells catalog =
        connection_
            .ask(connection_.frequent(
                "select max(oid), exists (select from pg_largeobject_metadata) from pg_class"))
            .at(0);
    const std::string& newest = *catalog[0];
    std::vector<RowChange> changes;
    if (std::exchange(newest_oid_, newest) != newest ||
        std::ranges::count(entries, "ddl", &LogEntry::kind) > 0)
        changes = list_tables();

    // Each DROP in one query logs the tables of all of them.
    std::set<std::string> dropped;
    for (LogEntry* const entry : in_order_of_versions(entries)) {
        const std::string& oid = entry->oid;
        if (entry->kind == "unseen") ++unseen_changes_;
        if (entry->kind == "ddl" && compared_.contains(oid)) compared_.at(oid).may_differ = true;
        const bool is_dropped = entry->kind == "dropping" && !tables_.contains(oid) &&
                                dropped.insert(oid + entry->old_version).second;
        if (entry->kind != "row" && !is_dropped) continue;
        RowChange& change = changes.emplace_back(blank_change(oid, entry->shape));
        change.write.clock = entry->clock;
        if (entry->before) {
            forget_position(oid, *entry->before, entry->old_version);
            change.write.before = row_of_record(entry->shape, *entry->before);
        }
        if (entry->after) {
            remember_position(oid, *entry->after, entry->new_version);
            change.write.after = row_of_record(entry->shape, *entry->after);
        }
        change.before = std::move(entry->before);
        change.after = std::move(entry->after);
    }
    is_behind_ = false;
    for (auto& [oid, table] : compared_) {
        const bool is_unused =
            table.sql_name.starts_with("pg_largeobject") && table.rows.empty() && catalog[1] == "f";
        if (table.may_differ && !is_unused)
            std::ranges::move(compare(oid, table), std::back_inserter(changes));
    }
    return changes;
}

void PostgresDatabase::describe(Schema& schema) {
    if (definitions_.empty()) definitions_ = connection_.value(postgres_definitions);
    schema.definitions += fmt::format("{} {};", definitions_, unseen_changes_);
    schema.tables.insert({name_});
    for (const std::string& oid : tables_) schema.tables.insert({name_, oid});
}

bool PostgresDatabase::revert(const TableBalances& tables) {
    if (is_behind_) return false;
    std::string statements;
    // A materialized view cannot be written, but it may have been up to date.
    std::string refreshes;
    for (const auto& [table, balance] : tables) {
        if (table.database != name_) continue;
        if (const auto view = compared_.find(table.name);
            view != compared_.end() && view->second.is_view) {
            refreshes += fmt::format("refresh materialized view {};", view->second.sql_name);
            continue;
        }
        std::vector<std::string> extra;
        std::vector<std::string> hints;
        std::vector<std::string> missing;
        for (const auto& [row, copies] : balance) {
            std::fill_n(std::back_inserter(copies > 0 ? extra : missing), std::abs(copies), row);
            for (auto [at, end] = positions_[table.name].equal_range(row); at != end; ++at)
                hints.push_back(at->second);
        }
        statements +=
            fmt::format("select information_schema.redeliver_revert({}, {}, {}, {});", table.name,
                        array_of(extra, "text"), array_of(hints, "tid"), array_of(missing, "text"));
    }
    connection_.ask(limit_on_lock_waits() + "select information_schema.redeliver_shrink_log();" +
                    statements + refreshes);
    return true;
}

void PostgresDatabase::drop(const std::string& oid) {
    connection_.ask(
        limit_on_lock_waits() +
        connection_.value(
            "select format('drop %s %s cascade', case relkind when 'm' then 'materialized view' "
            "else 'table' end, oid::regclass) from pg_class where oid = " +
            oid));
}

}  // namespace redeliver::tester
