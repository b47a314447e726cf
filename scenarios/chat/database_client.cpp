#include "scenarios/chat/database_client.h"

#include <utility>

#include "model/database/rows/chat_schema.h"
#include "scenarios/chat/row_ids.h"
#include "scenarios/chat/stage.h"
#include "sim/world.h"

namespace redeliver::scenarios {

namespace database = model::database;
namespace chat = model::database::chat;
using database::Result;
using model::Operation;
using sim::Fate;

namespace {

chat::RunStatus column_value(model::Status status) {
    switch (status) {
    case model::Status::running: return chat::RunStatus::running;
    case model::Status::done: return chat::RunStatus::done;
    case model::Status::failed: return chat::RunStatus::failed;
    default: return chat::RunStatus::pending;
    }
}

model::Status status_of(std::int64_t column) {
    switch (static_cast<chat::RunStatus>(column)) {
    case chat::RunStatus::pending: return model::Status::pending;
    case chat::RunStatus::running: return model::Status::running;
    case chat::RunStatus::done: return model::Status::done;
    case chat::RunStatus::failed: return model::Status::failed;
    }
    return model::Status::none;
}

sim::Subject run_of(const database::Value& id) {
    return sim::Subject{static_cast<std::uint32_t>(id.integer())};
}

DatabaseClient::Run run_in(const database::Rows& rows, std::size_t row) {
    return {.run = run_of(rows.at(row, chat::run::run_id)),
            .session = static_cast<std::uint32_t>(rows.at(row, chat::run::session_id).integer()),
            .status = status_of(rows.at(row, chat::run::status).integer())};
}

Operation update_of(model::Status status) {
    switch (status) {
    case model::Status::running: return Operation::mark_running;
    case model::Status::failed: return Operation::mark_failed;
    default: return Operation::mark_done;
    }
}

database::Select::Lock lock_of(OutboxLock lock) {
    using Lock = database::Select::Lock;
    switch (lock) {
    case OutboxLock::skip_locked: return Lock::for_update_skip_locked;
    case OutboxLock::for_update: return Lock::for_update;
    case OutboxLock::none: return Lock::none;
    }
    return Lock::none;
}

bool ends_transaction(Operation operation) {
    return operation == Operation::commit || operation == Operation::rollback;
}

/// An error of the server tells nothing about the rows: as if it had never been asked.
Fate fate_of_rows(const sim::Outcome<Result>& outcome) {
    return outcome.arrived() && !outcome->ok() ? Fate::refused : outcome.fate();
}

}  // namespace

DatabaseClient::DatabaseClient(sim::Process& self, ChatDatabase& service, sim::Duration timeout)
    : DatabaseClient(self, service, timeout,
                     self.world().network().connect(self.node(), service.node())) {}

DatabaseClient::DatabaseClient(sim::Process& self, ChatDatabase& service, sim::Duration timeout,
                               sim::ConnectionId connection)
    : self_(self), service_(service), connection_(connection), timeout_(timeout) {}

DatabaseClient::DatabaseClient(sim::Process& self, ChatDatabase& service, sim::Duration timeout,
                               const Shared& shared)
    : self_(self), service_(service), connection_{}, timeout_(timeout), shared_(shared) {}

bool DatabaseClient::borrow_connection(sim::Subject about) {
    const auto lent = shared_->pool.borrow(self_, shared_->patience);
    if (!lent) {
        decide(self_, about, Policy::worker_pool_timeout, 0);
        return false;
    }
    connection_ = *lent;
    return true;
}

void DatabaseClient::follow_transaction(Operation operation, const Outcome<Result>& outcome) {
    if (operation == Operation::begin)
        is_in_transaction_ = succeeded(outcome);
    else if (!outcome.arrived() || ends_transaction(operation))
        is_in_transaction_ = false;
    if (shared_ && !is_in_transaction_) shared_->pool.give_back(connection_);
}

sim::Outcome<Result> DatabaseClient::insert_run(sim::Subject run, std::string_view key,
                                                std::uint32_t session, sim::Subject about) {
    return send_prepared(Operation::insert_run, about, service_.statements().insert_run, id_of(run),
                         key, session);
}

sim::Outcome<std::optional<DatabaseClient::Run>> DatabaseClient::first_run(
    const Outcome<Result>& selected) {
    using Found = std::optional<Run>;
    if (const Fate fate = fate_of_rows(selected); fate != Fate::arrived)
        return Outcome<Found>(fate);
    const database::Rows& rows = selected->rows;
    return Outcome<Found>(rows.empty() ? Found{} : Found{run_in(rows, 0)});
}

sim::Outcome<std::optional<DatabaseClient::Run>> DatabaseClient::find_run_by_key(
    std::string_view key, sim::Subject about) {
    return first_run(
        send_prepared(Operation::select_run, about, service_.statements().find_run_by_key, key));
}

sim::Outcome<std::optional<DatabaseClient::Run>> DatabaseClient::find_run(sim::Subject run) {
    return first_run(
        send_prepared(Operation::select_run, run, service_.statements().find_run, id_of(run)));
}

sim::Outcome<std::vector<DatabaseClient::Run>> DatabaseClient::stale_runs(sim::Duration age,
                                                                          std::size_t limit,
                                                                          Stale statuses) {
    const auto outcome = send(Operation::select_stale, sim::Subject::none, [&] {
        database::Select select{
            .table = chat::runs,
            .where = database::all_true(
                statuses == Stale::pending
                    ? database::eq(chat::run::status, chat::RunStatus::pending)
                    : database::in(chat::run::status,
                                   {chat::RunStatus::pending, chat::RunStatus::running}),
                database::lt(chat::run::created_at, database::now(-age))),
            .order = {},
            .limit = limit};
        select.order.push_back({.column = chat::run::created_at});
        return select;
    });
    if (const Fate fate = fate_of_rows(outcome); fate != Fate::arrived)
        return Outcome<std::vector<Run>>(fate);
    std::vector<Run> runs;
    const database::Rows& rows = outcome.value().rows;
    for (std::size_t row = 0; row < rows.size(); ++row) runs.push_back(run_in(rows, row));
    return Outcome<std::vector<Run>>(std::move(runs));
}

sim::Outcome<Result> DatabaseClient::set_status(sim::Subject run, model::Status status,
                                                std::string_view reason, StatusChanges changes) {
    if (reason.empty()) {
        ChatStatements& statements = service_.statements();
        return send_prepared(update_of(status), run,
                             changes == StatusChanges::conditional
                                 ? statements.set_status_if_unsettled
                                 : statements.set_status,
                             id_of(run), column_value(status));
    }
    return send(update_of(status), run, [&] {
        database::Update update = status_update(id_of(run), column_value(status), changes);
        update.set.push_back({chat::run::reason, reason});
        return update;
    });
}

sim::Outcome<Result> DatabaseClient::begin(sim::Subject about) {
    return send_prepared(Operation::begin, about, service_.statements().begin);
}

sim::Outcome<Result> DatabaseClient::commit(sim::Subject about) {
    return send_prepared(Operation::commit, about, service_.statements().commit);
}

sim::Outcome<Result> DatabaseClient::rollback(sim::Subject about) {
    return send(Operation::rollback, about, [] { return database::Rollback{}; });
}

sim::Outcome<Result> DatabaseClient::insert_reply(const Message& message, OnConflict on_conflict) {
    ChatStatements& statements = service_.statements();
    const std::int64_t message_id = id_of(message.run) | (std::int64_t{message.execution} << 32);
    return send_prepared(Operation::insert_reply, message.run,
                         on_conflict == OnConflict::do_nothing ? statements.insert_reply_or_nothing
                                                               : statements.insert_reply,
                         message_id, id_of(message.run), message.session);
}

sim::Outcome<bool> DatabaseClient::has_reply(sim::Subject run) {
    return has_rows(send(Operation::select_reply, run, [&] {
        return database::Select{
            .table = chat::messages,
            .where = database::all_true(database::eq(chat::message::run_id, id_of(run)),
                                        database::eq(chat::message::seq, 1)),
            .limit = 1};
    }));
}

sim::Outcome<bool> DatabaseClient::has_rows(const Outcome<Result>& selected) {
    if (const Fate fate = fate_of_rows(selected); fate != Fate::arrived) return Outcome<bool>(fate);
    return Outcome<bool>(!selected->rows.empty());
}

database::TableId DatabaseClient::outbox() const {
    const auto& outbox = service_.optional_tables().outbox;
    sim::ensure(outbox.has_value(), "an outbox is used only by systems that have one");
    return *outbox;
}

sim::Outcome<Result> DatabaseClient::insert_outbox(sim::Subject run, std::uint32_t session,
                                                   sim::Subject about) {
    return send(Operation::insert_outbox, about, [&] {
        return database::Insert{.table = outbox(),
                                .row = database::terms_of(id_of(run), session, database::now())};
    });
}

sim::Outcome<std::vector<DatabaseClient::Run>> DatabaseClient::read_outbox(std::size_t limit,
                                                                           OutboxLock lock) {
    const auto outcome = send(Operation::select_outbox, sim::Subject::none, [&] {
        database::Select select{
            .table = outbox(), .where = {}, .lock = lock_of(lock), .order = {}, .limit = limit};
        select.order.push_back({.column = chat::outbox::created_at});
        return select;
    });
    if (const Fate fate = fate_of_rows(outcome); fate != Fate::arrived)
        return Outcome<std::vector<Run>>(fate);
    std::vector<Run> runs;
    const database::Rows& rows = outcome.value().rows;
    for (std::size_t row = 0; row < rows.size(); ++row)
        runs.push_back({.run = run_of(rows.at(row, chat::outbox::run_id)),
                        .session = static_cast<std::uint32_t>(
                            rows.at(row, chat::outbox::session_id).integer())});
    return Outcome<std::vector<Run>>(std::move(runs));
}

sim::Outcome<Result> DatabaseClient::delete_outbox(sim::Subject run) {
    return send(Operation::delete_outbox, run, [&] {
        return database::Delete{
            .table = outbox(),
            .where = database::all_true(database::eq(chat::outbox::run_id, id_of(run)))};
    });
}

}  // namespace redeliver::scenarios
