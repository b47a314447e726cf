#include "scenarios/own/database_server.h"

#include <fmt/format.h>

#include <array>
#include <string>
#include <utility>

#include "model/operations.h"
#include "model/subjects.h"
#include "scenarios/own/system_context.h"
#include "scenarios/story/node_names.h"
#include "sim/overloaded.h"

namespace redeliver::own {

namespace database = model::database;

namespace {

/// Faults refer to a statement by one of these verbs and its table, as in `INSERT payments`.
constexpr std::array<std::string_view, 4> verbs = {"INSERT", "SELECT", "UPDATE", "DELETE"};

/// For each RowChange, the word that a timeline puts before `row in payments`.
constexpr std::array<std::string_view, 6> row_changes = {"",      "changed ", "deleted ",
                                                         "lost ", "older ",   "older "};

/// Configures the server to keep enough history to undo the commits that a crash or a failover can
/// lose, because a trial may inject either fault.
database::Configuration forgetful_server(const SystemContext& system_context,
                                         std::size_t connections) {
    database::Configuration configuration;
    configuration.connection_limit = connections;
    configuration.retain =
        configuration.wal_flush_interval + system_context.longest_lag(scenarios::database_name);
    return configuration;
}

}  // namespace

DatabaseServer::DatabaseServer(SystemContext& system_context, std::shared_ptr<SqlCache> sql,
                               std::size_t max_connections, Replica replica)
    : DatabaseService(system_context.world(), sql->tables().schema,
                      forgetful_server(system_context, max_connections), replica),
      system_context_(system_context),
      sql_(std::move(sql)),
      names_(tables().schema.tables.size()) {
    for (const database::Table& table : tables().schema.tables)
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
        if (const auto message = value.is_text() ? system_context_.message(value.text())
                                                 : system_context_.message(column_text(value)))
            return message;
    return {};
}

std::string DatabaseServer::cell_text(std::size_t table, std::size_t column,
                                      const database::Value& value) const {
    return column_text(value, tables().traits[table][column]);
}

void DatabaseServer::report(const database::Event& event) {
    std::visit(
        sim::overloaded{
            [&](const database::RowInserted& inserted) {
                note(RowChange::inserted, inserted.table, inserted.row,
                     session(inserted.session).sent);
            },
            [&](const database::RowUpdated& updated) {
                note(RowChange::updated, updated.table, updated.after,
                     session(updated.session).sent, session(updated.session).about);
            },
            [&](const database::RowDeleted& deleted) {
                note(RowChange::deleted, deleted.table, deleted.row, session(deleted.session).sent);
            },
            [&](const database::Forgotten& forgotten) { forget(forgotten); },
            [&](const database::RolledBack& rolled_back) { report_rollback(rolled_back); },
            [](const auto&) {}},  // Lock waits, commits and ON CONFLICT skips show in the replies.
        event);
}

void DatabaseServer::forget(const database::Forgotten& forgotten) {
    if (forgotten.kept.empty()) return note(RowChange::lost, forgotten.table, forgotten.lost);
    note(forgotten.lost.empty() ? RowChange::restored : RowChange::reverted, forgotten.table,
         forgotten.kept);
}

std::string DatabaseServer::place_of(std::size_t table, database::RowView row) const {
    const database::Table& of = tables().schema.tables[table];
    if (of.unique_keys.empty()) return of.name + ' ' + column_text(row.front());
    std::string place = of.name;
    for (const database::ColumnId column : of.unique_keys.front().columns)
        place += ' ' + column_text(row[index(column)]);
    return place;
}

std::optional<sim::Subject> DatabaseServer::message_of(database::RowView row,
                                                       sim::Subject writer) const {
    if (writer == sim::Subject::none && row.back().is_integer())
        writer = static_cast<sim::Subject>(row.back().integer());
    std::optional<sim::Subject> named;
    for (const database::Value& value : row) {
        const auto message = value.is_text() ? system_context_.message(value.text()) : std::nullopt;
        if (message == writer) return writer;
        if (!named) named = message;
    }
    return named || writer == sim::Subject::none ? named : writer;
}

void DatabaseServer::note(RowChange change, database::TableId id, database::RowView row,
                          sim::StepNumber request, sim::Subject updater) {
    const std::optional<sim::Subject> message =
        tables().client == SqlClient::script
            ? message_of(row, model::is_run(updater) ? updater : sim::Subject::none)
            : message_in(row);
    row = row.first(tables().traits[index(id)].size());
    // In a system that does not use System::workload, `World::subject` is called with the first
    // field even if a message was found. Trial fingerprints depend on that.
    // A script's other rows, such as a lease that is renewed for ever, must not count as progress.
    const sim::Subject about = tables().client == SqlClient::script
                                   ? message.value_or(sim::Subject::none)
                               : message && system_context_.has_workload()
                                   ? *message
                                   : message.value_or(world().subject(column_text(row.front())));
    const std::optional<RowChanged> step =
        system_context_.has_workload() ? packed(change, index(id), row, about) : std::nullopt;
    const model::Noted text = step ? model::Noted{} : as_text(change, index(id), row);
    const sim::StepNumber number =
        step ? world().record(node(), about, *step) : world().record(node(), about, text);
    if (model::Recording* const recording = system_context_.annotated()) {
        using Access = model::Recording::Remark::Access;
        model::Recording::Remark& remark = recording->remarks[number];
        remark.place = place_of(index(id), row);
        remark.request = request;
        if (const sim::Step* const sent = recording->find(request))
            if (const sim::Subject owner = recording->owner_of(*sent);
                model::is_run(owner) && owner != about)
                remark.handles = owner;
        const bool is_named = remark.handles == sim::Subject::none;
        if (!step)
            remark.sentence = row_sentence({.who = world().node(node()).spec.name,
                                            .what = std::string(world().names().text(text.what)),
                                            .about = is_named ? world().text(about) : "",
                                            .detail = std::string(world().names().text(text.how))});
        remark.table = tables().schema.tables[index(id)].name;
        remark.access = change == RowChange::deleted || change == RowChange::lost
                            ? Access::removal
                            : Access::committed_write;
    }
    system_context_.note_row(index(id), change, {number, world().now(), about});
    if (watcher_) watcher_(index(id), change, row, {number, world().now(), about});
}

sim::Name DatabaseServer::title(RowChange change, std::size_t table) {
    sim::Name& name = names_[table].titles[static_cast<std::size_t>(change)];
    if (name != sim::Name::none) return name;
    const std::string_view adjective = row_changes[static_cast<std::size_t>(change)];
    std::string text = fmt::format("{}row in {}", adjective, tables().schema.tables[table].name);
    // If a new row counts as an event (System::counts_as), add the event's name to the title: `row
    // in payments (Charged)`. Nothing else in a timeline shows that link.
    if (const std::string_view event = system_context_.event_of_rows(table);
        adjective.empty() && !event.empty() && event != tables().schema.tables[table].name)
        text += fmt::format(" ({})", event);
    return name = world().intern(text);
}

std::optional<RowChanged> DatabaseServer::packed(RowChange change, std::size_t table,
                                                 database::RowView row, sim::Subject about) {
    if (names_[table].columns == sim::Name::none) {
        std::string columns;
        for (const database::Column& column : tables().schema.tables[table].columns) {
            if (column.name.contains('=')) return {};
            if (!column.is_hidden) columns += column.name + '=';
        }
        names_[table].columns = world().intern(columns);
    }
    RowChanged step{.what = title(change, table), .columns = names_[table].columns, .fields = {}};
    if (!pack_row(step, row, tables().traits[table], about, world())) return {};
    return step;
}

model::Noted DatabaseServer::as_text(RowChange change, std::size_t table, database::RowView row) {
    std::string says;
    for (std::size_t column = 0; column < row.size(); ++column)
        says += fmt::format("{}{}={}", says.empty() ? "" : " ",
                            tables().schema.tables[table].columns[column].name,
                            cell_text(table, column, row[column]));
    return {.what = title(change, table), .how = world().intern(says)};
}

}  // namespace redeliver::own
