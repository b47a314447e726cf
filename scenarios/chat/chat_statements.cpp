#include "scenarios/chat/chat_statements.h"

#include <utility>

#include "model/database/rows/chat_schema.h"

namespace redeliver::scenarios {

namespace database = model::database;
namespace chat = model::database::chat;
using database::parameter;

namespace {

database::Insert run_insert() {
    return {.table = chat::runs,
            .row = database::terms_of(parameter(1), parameter(2), parameter(3),
                                      chat::RunStatus::pending, nullptr, database::now(), nullptr,
                                      nullptr),
            .on_conflict = database::Insert::OnConflict::do_nothing};
}

database::Select run_select(database::ColumnId by) {
    return {.table = chat::runs,
            .where = database::all_true(database::eq(by, parameter(1))),
            .limit = 1};
}

database::Insert reply_insert(database::Insert::OnConflict on_conflict) {
    return {.table = chat::messages,
            .row = database::terms_of(parameter(1), parameter(2), 1, parameter(3), "echo"),
            .on_conflict = on_conflict};
}

}  // namespace

ChatStatements::ChatStatements(const database::Schema& schema)
    : insert_run(schema, run_insert()),
      find_run(schema, run_select(chat::run::run_id)),
      find_run_by_key(schema, run_select(chat::run::idempotency_key)),
      set_status(schema, status_update(parameter(1), parameter(2), StatusChanges::unconditional)),
      set_status_if_unsettled(
          schema, status_update(parameter(1), parameter(2), StatusChanges::conditional)),
      insert_reply(schema, reply_insert(database::Insert::OnConflict::fail)),
      insert_reply_or_nothing(schema, reply_insert(database::Insert::OnConflict::do_nothing)),
      begin(schema, database::Begin{}),
      commit(schema, database::Commit{}) {}

database::Update status_update(database::Term run, database::Term status, StatusChanges changes) {
    database::Update update{
        .table = chat::runs,
        .where = database::all_true(database::eq(chat::run::run_id, std::move(run))),
        .set = {}};
    if (changes == StatusChanges::conditional) {
        update.where.push_back(database::ne(chat::run::status, chat::RunStatus::done));
        update.where.push_back(database::ne(chat::run::status, chat::RunStatus::failed));
    }
    update.set.push_back({chat::run::status, std::move(status)});
    return update;
}

}  // namespace redeliver::scenarios
