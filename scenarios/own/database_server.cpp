#include "scenarios/own/database_server.h"

#include <fmt/format.h>

#include <array>
#include <chrono>
#include <string>
#include <utility>

#include "model/operations.h"
#include "scenarios/own/backstage.h"
#include "scenarios/story/node_names.h"
#include "sim/overloaded.h"

namespace redeliver::own {

namespace database = model::database;

namespace {

/// As PostgreSQL shows it: `2026-01-01 00:00:02.057000+00`.
std::string instant_text(std::int64_t microseconds) {
    const std::chrono::sys_time<std::chrono::microseconds> time{
        std::chrono::microseconds{microseconds}};
    const auto day = std::chrono::floor<std::chrono::days>(time);
    const std::chrono::year_month_day date{day};
    const std::chrono::hh_mm_ss clock{time - day};
    return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}.{:06}+00",
                       static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                       static_cast<unsigned>(date.day()), clock.hours().count(),
                       clock.minutes().count(), clock.seconds().count(),
                       clock.subseconds().count());
}

std::string column_text(const database::Value& value, const ColumnTraits& traits = {}) {
    if (value.is_null()) return "null";
    if (value.is_text()) return std::string(value.text());
    return traits.is_instant ? instant_text(value.integer()) : std::to_string(value.integer());
}

/// What can be done to each table.
constexpr std::array<std::string_view, 4> verbs = {"INSERT", "SELECT", "UPDATE", "DELETE"};

/// Keeps what a crash or a failover can take back, for any fault may be tried.
database::Configuration forgetful_server(const Backstage& backstage) {
    database::Configuration configuration;
    configuration.retain =
        configuration.wal_flush_interval + backstage.longest_lag(scenarios::database_name);
    return configuration;
}

}  // namespace

DatabaseServer::DatabaseServer(Backstage& backstage, Tables tables)
    : DatabaseService(backstage.world(), tables.schema, forgetful_server(backstage), Replica::lags),
      backstage_(backstage),
      tables_(std::move(tables)) {
    for (const database::Table& table : tables_.schema.tables)
        for (const std::string_view verb : verbs)
            operations_.push_back(world().operation(fmt::format("{} {}", verb, table.name)));
}

sim::OperationKind DatabaseServer::operation_of(const database::Statement& statement) const {
    using model::Operation;
    const auto on = [&](std::size_t verb, database::TableId table) {
        return operations_[verbs.size() * index(table) + verb];
    };
    return std::visit(
        sim::overloaded{
            [](const database::Begin&) { return model::number(Operation::begin); },
            [](const database::Commit&) { return model::number(Operation::commit); },
            [](const database::Rollback&) { return model::number(Operation::rollback); },
            [&](const database::Insert& insert) { return on(0, insert.table); },
            [&](const database::Select& select) { return on(1, select.table); },
            [&](const database::Update& update) { return on(2, update.table); },
            [&](const database::Delete& removal) { return on(3, removal.table); }},
        static_cast<const database::AnyStatement&>(statement));
}

std::optional<sim::Subject> DatabaseServer::message_in(database::RowView values) const {
    for (const database::Value& value : values)
        if (const auto message = backstage_.message(column_text(value))) return message;
    return {};
}

std::string DatabaseServer::cell_text(std::size_t table, std::size_t column,
                                      const database::Value& value) const {
    return column_text(value, tables_.traits[table][column]);
}

void DatabaseServer::report(const database::Event& event) {
    std::visit(
        sim::overloaded{
            [&](const database::RowInserted& inserted) {
                note("", inserted.table, inserted.row, 1);
            },
            [&](const database::RowUpdated& updated) {
                note("changed ", updated.table, updated.after, 0);
            },
            [&](const database::RowDeleted& deleted) {
                note("deleted ", deleted.table, deleted.row, -1);
            },
            [&](const database::Forgotten& forgotten) { forget(forgotten); },
            [&](const database::RolledBack& rolled_back) { report_rollback(rolled_back); },
            [](const auto&) {}},  // Waits, commits and absorbed rows show in what is answered.
        event);
}

void DatabaseServer::forget(const database::Forgotten& forgotten) {
    if (forgotten.kept.empty()) return note("lost ", forgotten.table, forgotten.lost, -1);
    note("older ", forgotten.table, forgotten.kept, forgotten.lost.empty() ? 1 : 0);
}

void DatabaseServer::note(std::string_view what, database::TableId id, database::RowView row,
                          int more) {
    const database::Table& table = tables_.schema.tables[index(id)];
    std::string says;
    for (std::size_t column = 0; column < row.size(); ++column)
        says += fmt::format("{}{}={}", says.empty() ? "" : " ", table.columns[column].name,
                            column_text(row[column], tables_.traits[index(id)][column]));
    const sim::Subject about = message_in(row).value_or(world().subject(column_text(row.front())));
    backstage_.note_row(node(), {.what = what, .table = table.name, .says = says}, about, more);
}

}  // namespace redeliver::own
