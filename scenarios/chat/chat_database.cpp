#include "scenarios/chat/chat_database.h"

#include <utility>

#include "model/chat/steps.h"
#include "model/database/rows/chat_schema.h"
#include "model/subjects.h"
#include "sim/overloaded.h"

namespace redeliver::scenarios {

namespace database = model::database;
namespace chat = model::database::chat;

namespace {

const database::Value& field(database::RowView row, database::ColumnId column) {
    return row[index(column)];
}

sim::Subject run_in(database::RowView row, database::ColumnId column) {
    return sim::Subject{static_cast<std::uint32_t>(field(row, column).integer())};
}

std::uint32_t small(const database::Value& value) {
    return static_cast<std::uint32_t>(value.integer());
}

model::Status status_of(database::RowView row) {
    switch (static_cast<chat::RunStatus>(field(row, chat::run::status).integer())) {
    case chat::RunStatus::pending: return model::Status::pending;
    case chat::RunStatus::running: return model::Status::running;
    case chat::RunStatus::done: return model::Status::done;
    case chat::RunStatus::failed: return model::Status::failed;
    }
    return model::Status::none;
}

}  // namespace

ChatDatabase::ChatDatabase(sim::World& world, database::Schema schema,
                           const database::Configuration& configuration, Replica replica)
    : DatabaseService(world, std::move(schema), configuration, replica),
      tables_(chat::optional_tables(server().schema())),
      statements_(server().schema()) {}

void ChatDatabase::report(const database::Event& event) {
    std::visit(sim::overloaded{
                   [&](const database::RowInserted& inserted) { report_insert(inserted); },
                   [&](const database::RowUpdated& updated) { report_update(updated); },
                   [&](const database::InsertAbsorbed& absorbed) { report_absorbed(absorbed); },
                   [&](const database::RolledBack& rolled_back) { report_rollback(rolled_back); },
                   [&](const database::Forgotten& forgotten) { report_forgotten(forgotten); },
                   [](const auto&) {},  // Lock waits and commits need no steps of their own.
               },
               event);
}

void ChatDatabase::report_insert(const database::RowInserted& event) {
    const sim::NodeId actor = session(event.session).client;
    if (event.table == chat::runs) {
        const sim::Subject run = run_in(event.row, chat::run::run_id);
        world().record(actor, run,
                       model::Accepted{.intention = model::intention_of(run),
                                       .session = small(field(event.row, chat::run::session_id))});
    } else if (event.table == tables_.leases) {
        report_lease(event.session, event.row);
    } else if (event.table == chat::messages) {
        world().record(
            actor, run_in(event.row, chat::message::run_id),
            model::ReplyStored{.seq = small(field(event.row, chat::message::seq)),
                               .session = small(field(event.row, chat::message::session_id))});
    }
}

void ChatDatabase::report_update(const database::RowUpdated& event) {
    if (event.table == tables_.leases) return report_lease(event.session, event.after);
    if (event.table != chat::runs) return;
    const database::Value& reason = field(event.after, chat::run::reason);
    world().record(
        session(event.session).client, run_in(event.after, chat::run::run_id),
        model::StatusChanged{
            .from = status_of(event.before),
            .to = status_of(event.after),
            .reason = reason.is_null() ? sim::Name::none : world().intern(reason.text())});
}

void ChatDatabase::report_lease(database::SessionId owner, database::RowView row) {
    world().record(session(owner).client, run_in(row, chat::lease::run_id),
                   model::LeaseTaken{.owner = world().intern(field(row, chat::lease::owner).text()),
                                     .token = small(field(row, chat::lease::token))});
}

void ChatDatabase::report_absorbed(const database::InsertAbsorbed& event) {
    const sim::NodeId actor = session(event.session).client;
    if (event.table == chat::runs) {
        world().record(
            actor, run_in(event.refused, chat::run::run_id),
            model::SubmissionAbsorbed{.existing = run_in(event.existing, chat::run::run_id)});
    } else if (event.table == chat::messages) {
        world().record(
            actor, run_in(event.refused, chat::message::run_id),
            model::ReplyAbsorbed{.seq = small(field(event.refused, chat::message::seq))});
    }
}

void ChatDatabase::report_forgotten(const database::Forgotten& event) {
    using What = model::DatabaseForgot::What;
    if (event.table != chat::runs && event.table != chat::messages) return;
    const database::RowView row = event.lost.empty() ? event.kept : event.lost;
    const bool is_run = event.table == chat::runs;
    const What what = !is_run ? What::reply : event.kept.empty() ? What::run : What::status;
    const model::Status now =
        is_run && !event.kept.empty() ? status_of(event.kept) : model::Status::none;
    world().record(node(), run_in(row, is_run ? chat::run::run_id : chat::message::run_id),
                   model::DatabaseForgot{.what = what, .now = now});
}

/// Formats a table cell for display: a run id as the run's name, a status as a word, and a
/// timestamp as the time since the trial began.
std::string ChatDatabase::cell_text(std::size_t table, std::size_t column,
                                    const model::database::Value& value) const {
    static const std::vector<sim::Series> runs = model::run_series();
    if (value.is_null()) return "null";
    if (value.is_text()) return std::string(value.text());
    const std::string& heading = server().schema().tables[table].columns[column].name;
    const std::int64_t number = value.integer();
    if (heading == "run_id")
        return sim::subject_text(runs, sim::Subject{static_cast<std::uint32_t>(number)})
            .value_or("");
    if (heading == "status")
        return std::string(name(static_cast<model::database::chat::RunStatus>(number)));
    if (heading.ends_with("_at"))
        return model::postgres_instant_text(sim::WallTime{sim::Duration{number}});
    return std::to_string(number);
}

}  // namespace redeliver::scenarios
