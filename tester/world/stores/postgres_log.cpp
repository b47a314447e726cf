#include "tester/world/stores/postgres_log.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

/// It leaves the sequence as `nextval` would, because an application may read `last_value`.
constexpr const char* postgres_set_next = R"(
select case when previous between seqmin and seqmax then setval(seqrelid, previous::bigint) else setval(seqrelid, {1}, false) end
from pg_sequence, lateral (select ({1})::numeric - seqincrement previous) p
where seqrelid = to_regclass({0}) and {1} between seqmin and seqmax)";

/// Moves the slots past the undo, and past what their readers have left of the trial. A slot stops
/// where the WAL was last flushed, which the commit of a message does.
constexpr const char* postgres_skip_changes = R"(
begin; set local synchronous_commit = local; select pg_logical_emit_message(true, 'redeliver', ''); commit;
select pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) from pg_replication_slots where database = current_database())";

/// A limit on waiting for a client's lock needs a clock that runs.
class RunningClock {
public:
    explicit RunningClock(StoreClock* clock) : clock_(clock) {
        if (clock_ == nullptr) return;
        before_ = clock_->time();
        clock_->set({});
    }
    ~RunningClock() {
        if (clock_ != nullptr) clock_->set(before_);
    }
    RunningClock(const RunningClock&) = delete;
    RunningClock& operator=(const RunningClock&) = delete;

private:
    StoreClock* clock_;
    std::optional<TimeOfDay> before_;
};

}  // namespace

PostgresLog::PostgresLog(const StorePrograms& programs, std::string socket,
                         std::string main_database, StoreClock* clock)
    : programs_(programs),
      socket_(std::move(socket)),
      main_database_(std::move(main_database)),
      clock_(clock),
      control_(programs, socket_, "postgres", "") {}

std::vector<RowChange> PostgresLog::list_databases() {
    const std::vector<Cells> listed = control_.connection().ask(control_.connection().frequent(
        "select datname, oid from pg_database where datallowconn and datname !~ '^template[01]$'"));
    RowBalance names;
    auto gone = std::exchange(databases_, {});
    for (const Cells& row : listed) {
        const std::string& name = *row[0];
        const std::pair id(name, *row[1]);
        if (databases_.insert(gone.extract(id)).inserted) continue;
        databases_.try_emplace(id, programs_, socket_, name,
                               name == main_database_ ? "" : name + ".");
        add_to(names, name, 1);
    }
    for (const auto& [id, database] : gone) add_to(names, id.first, -1);
    const auto decode = [](const std::string& name) { return Row{{"datname", name}}; };
    return changes_of(names, {.table = {}, .write = {.place = "pg_database", .key = {"datname"}}},
                      decode, decode);
}

/// A new database inherits the triggers from its template.
void PostgresLog::install() {
    if (std::exchange(is_installed_, true)) return;
    control_.connection().ask("alter database template0 allow_connections true");
    for (const char* const name : {"template0", "template1"})
        PostgresDatabase(programs_, socket_, name, "").install();
    control_.connection().ask("alter database template0 allow_connections false");
    list_databases();
    for (auto& [id, database] : databases_) database.install();
}

void PostgresLog::start() {
    list_databases();
    for (auto& [id, database] : databases_) database.start();
}

/// A client may be dropping the database, or ending its connections, right now.
bool PostgresLog::is_dropped(PostgresDatabase& database, const std::string& oid) try {
    database.connection().ask("");
    return false;
} catch (const SqlError&) {
    return control_.connection()
        .ask("select from pg_database where datallowconn and oid = " + oid)
        .empty();
}

std::vector<RowChange> PostgresLog::read() {
    PostgresConnection& control = control_.connection();
    const std::string snapshot = control.value(control.frequent("select txid_current_snapshot()"));
    if (std::exchange(snapshot_, snapshot) == snapshot) return {};
    std::vector<RowChange> changes = list_databases();
    // Orders the writes of different databases by time, and keeps the order within each.
    std::multimap<TimeOfDay, RowChange> by_time;
    for (auto& [id, database] : databases_) {
        if (is_dropped(database, id.second)) continue;
        TimeOfDay latest;
        for (RowChange& change : database.read()) {
            latest = std::max(latest, change.write.clock.value_or(latest));
            if (clock_ == nullptr) change.write.clock.reset();
            by_time.emplace(latest, std::move(change));
        }
        if (database.is_behind()) snapshot_.clear();
    }
    for (auto& [time, change] : by_time) changes.push_back(std::move(change));
    return changes;
}

Schema PostgresLog::schema() {
    Schema all;
    for (auto& [id, database] : databases_) {
        all.definitions += id.second;
        database.describe(all);
    }
    return all;
}

bool PostgresLog::revert(const TableBalances& tables) {
    const RunningClock running(clock_);
    PostgresConnection& control = control_.connection();
    std::set<std::string> followed;
    for (const Cells& slot : control.ask(control.frequent(
             "select database, active from pg_replication_slots where slot_type = 'logical'"))) {
        // Only its own session can advance a temporary slot.
        if (slot[1] == "t") return false;
        followed.insert(slot[0].value());
    }
    for (auto& [id, database] : databases_) {
        if (!database.revert(tables)) return false;
        if (followed.contains(id.first)) database.connection().ask(postgres_skip_changes);
    }
    return true;
}

void PostgresLog::drop(const TableId& table) {
    const RunningClock running(clock_);
    if (table.name.empty()) {
        disconnect();
        control_.connection().ask(
            fmt::format("drop database {} with (force)", sql_quoted(table.database, '"')));
        return;
    }
    for (auto& [id, database] : databases_)
        if (id.first == table.database) database.drop(table.name);
}

bool PostgresLog::roll_back_prepared() {
    for (const Cells& row : control_.connection().ask(
             "select database, format('rollback prepared %L', gid) from pg_prepared_xacts"))
        PostgresDatabase(programs_, socket_, *row[0], "").connection().ask(*row[1]);
    return true;
}

void PostgresLog::disconnect() {
    control_.connection().close();
    for (auto& [id, database] : databases_) database.connection().close();
}

bool PostgresLog::is_derived(const TableId& table) const {
    return std::ranges::any_of(databases_, [&](const auto& each) {
        return each.first.first == table.database && each.second.is_view(table.name);
    });
}

Sequences PostgresLog::sequences() {
    install();
    Sequences all;
    for (auto& [id, database] : databases_) {
        if (is_dropped(database, id.second)) continue;
        for (const Cells& row :
             database.connection().ask("select * from information_schema.redeliver_sequences()"))
            all[{id.first, row[0].value()}] = {std::stoll(row[1].value()),
                                               std::stoll(row[2].value())};
    }
    return all;
}

void PostgresLog::set_next(const TableId& sequence, std::int64_t next) {
    for (auto& [id, database] : databases_)
        if (id.first == sequence.database)
            database.connection().ask(fmt::format(fmt::runtime(postgres_set_next),
                                                  sql_quoted(sequence.name, '\''), next));
}

}  // namespace redeliver::tester
