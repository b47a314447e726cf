// The DatabaseClient methods that the deduplication strategies use: status changes, the table of
// processed messages, and leases.

#include "model/database/rows/chat_schema.h"
#include "scenarios/chat/database_client.h"
#include "scenarios/chat/row_ids.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace database = model::database;
namespace chat = model::database::chat;
using database::Result;
using model::Operation;

namespace {

database::TableId existing(const std::optional<database::TableId>& table) {
    sim::ensure(table.has_value(), "a table that a policy uses is in the schema");
    return *table;
}

}  // namespace

sim::Outcome<Result> DatabaseClient::start_running(sim::Subject run, std::string_view worker,
                                                   RunningFrom from) {
    const auto pending = database::Value(chat::RunStatus::pending);
    return send(Operation::mark_running, run, [&] {
        database::Update update{
            .table = chat::runs,
            .where = database::all_true(database::eq(chat::run::run_id, id_of(run))),
            .set = {}};
        update.where.push_back(
            from == RunningFrom::pending
                ? database::eq(chat::run::status, pending)
                : database::in(chat::run::status, {pending, chat::RunStatus::running}));
        update.set.push_back({chat::run::status, chat::RunStatus::running});
        update.set.push_back({chat::run::worker, worker});
        update.set.push_back({chat::run::claimed_at, database::now()});
        return update;
    });
}

sim::Outcome<Result> DatabaseClient::finish_running(sim::Subject run) {
    return send(Operation::mark_done, run, [&] {
        database::Update update{
            .table = chat::runs,
            .where = database::all_true(database::eq(chat::run::run_id, id_of(run)),
                                        database::eq(chat::run::status, chat::RunStatus::running)),
            .set = {}};
        update.set.push_back({chat::run::status, chat::RunStatus::done});
        return update;
    });
}

sim::Outcome<Result> DatabaseClient::insert_mark(sim::Subject run) {
    return send(Operation::insert_mark, run, [&] {
        return database::Insert{.table = existing(service_.optional_tables().processed_messages),
                                .row = database::terms_of(id_of(run), database::now()),
                                .on_conflict = database::Insert::OnConflict::do_nothing};
    });
}

sim::Outcome<bool> DatabaseClient::has_mark(sim::Subject run) {
    return has_rows(send(Operation::select_mark, run, [&] {
        return database::Select{
            .table = existing(service_.optional_tables().processed_messages),
            .where = database::all_true(database::eq(chat::processed::run_id, id_of(run))),
            .limit = 1};
    }));
}

sim::Outcome<Result> DatabaseClient::insert_lease(sim::Subject run, std::string_view owner,
                                                  sim::Duration lasts) {
    return send(Operation::insert_lease, run, [&] {
        return database::Insert{
            .table = existing(service_.optional_tables().leases),
            .row = database::terms_of(id_of(run), owner, 1, database::now(lasts)),
            .on_conflict = database::Insert::OnConflict::do_nothing};
    });
}

sim::Outcome<Result> DatabaseClient::take_over_lease(sim::Subject run, std::string_view owner,
                                                     sim::Duration lasts) {
    return send(Operation::take_over_lease, run, [&] {
        database::Update update{
            .table = existing(service_.optional_tables().leases),
            .where = database::all_true(database::eq(chat::lease::run_id, id_of(run)),
                                        database::lt(chat::lease::expires_at, database::now())),
            .set = {}};
        update.set.push_back({chat::lease::owner, owner});
        update.set.push_back({chat::lease::token, database::plus(1)});
        update.set.push_back({chat::lease::expires_at, database::now(lasts)});
        return update;
    });
}

sim::Outcome<Result> DatabaseClient::renew_lease(sim::Subject run, std::string_view owner,
                                                 sim::Duration lasts) {
    return send(Operation::take_over_lease, run, [&] {
        database::Update update{
            .table = existing(service_.optional_tables().leases),
            .where = database::all_true(database::eq(chat::lease::run_id, id_of(run))),
            .set = {}};
        update.set.push_back({chat::lease::owner, owner});
        update.set.push_back({chat::lease::expires_at, database::now(lasts)});
        return update;
    });
}

sim::Outcome<std::optional<std::int64_t>> DatabaseClient::lease_token(sim::Subject run,
                                                                      std::string_view owner) {
    using Token = std::optional<std::int64_t>;
    const auto outcome = send(Operation::select_lease, run, [&] {
        return database::Select{
            .table = existing(service_.optional_tables().leases),
            .where = database::all_true(database::eq(chat::lease::run_id, id_of(run)),
                                        database::eq(chat::lease::owner, owner)),
            .limit = 1};
    });
    if (!succeeded(outcome))
        return Outcome<Token>(outcome.arrived() ? sim::Fate::refused : outcome.fate());
    const database::Rows& rows = outcome.value().rows;
    return Outcome<Token>(rows.empty() ? Token{} : rows.at(0, chat::lease::token).integer());
}

sim::Outcome<Result> DatabaseClient::keep_lease(sim::Subject run, std::string_view owner,
                                                std::int64_t token) {
    return send(Operation::select_lease, run, [&] {
        return database::Select{
            .table = existing(service_.optional_tables().leases),
            .where = database::all_true(database::eq(chat::lease::run_id, id_of(run)),
                                        database::eq(chat::lease::owner, owner),
                                        database::eq(chat::lease::token, token)),
            .lock = database::Select::Lock::for_update};
    });
}

}  // namespace redeliver::scenarios
