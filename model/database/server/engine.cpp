#include "model/database/server/engine.h"

#include <utility>

#include "sim/ensure.h"

namespace redeliver::model::database {

using sim::ensure;

Engine::Engine(Schema schema, const Configuration& configuration)
    : schema_(std::move(schema)), configuration_(configuration) {
    ensure_valid(schema_);
    ensure(configuration_.deadlock_timeout > sim::Duration::zero(), "deadlocks are looked for");
    ensure(configuration_.wal_flush_interval > sim::Duration::zero(), "the log is flushed");
    relations_.reserve(schema_.tables.size());
    for (const Table& table : schema_.tables) relations_.emplace_back(table);
}

SqlState Engine::connect(SessionId id) {
    ensure(sessions_.find(id) == nullptr, "a session connects once");
    if (sessions_.size() + taken_ >= configuration_.connection_limit)
        return SqlState::too_many_connections;
    sessions_.open(id);
    return SqlState::ok;
}

std::size_t Engine::take_connections() {
    const std::size_t open = sessions_.size() + taken_;
    const std::size_t left =
        configuration_.connection_limit > open ? configuration_.connection_limit - open : 0;
    taken_ += left;
    return left;
}

[[gnu::flatten]] bool Engine::submit(SessionId id, const Statement& statement,
                                     const QueryPlan& plan, sim::WallTime now, Result& answer,
                                     Output& out) {
    begin_call(now, out);
    answer = {};
    Session* session = sessions_.find(id);
    if (session == nullptr) session = connect_or_refuse(id, answer);
    if (session == nullptr) return true;
    if (session->is_waiting()) {
        session->inbox.push_back(statement);
        return false;
    }
    const Progress progress = start(*session, statement, plan, answer);
    if (!ready_.empty()) drain();
    return progress == Progress::done;
}

Session* Engine::connect_or_refuse(SessionId id, Result& answer) {
    answer.state = connect(id);
    return sessions_.find(id);
}

void Engine::disconnect(SessionId id, sim::WallTime now, Output& out) {
    begin_call(now, out);
    Session* const session = sessions_.find(id);
    if (session == nullptr) return;
    if (session->is_waiting()) {
        session->inbox.clear();
        sessions_.orphan(*session);
        return;
    }
    if (session->transaction.state == Transaction::State::open)
        roll_back(*session, RolledBack::Reason::disconnected, SqlState::ok);
    sessions_.close(*session);
    drain();
}

void Engine::cancel(SessionId id, sim::WallTime now, Output& out) {
    begin_call(now, out);
    Session* const session = sessions_.find(id);
    if (session == nullptr || !session->is_waiting()) return;
    interrupt(*session, SqlState::query_canceled);
    drain();
}

void Engine::advance(sim::WallTime now, Output& out) {
    begin_call(now, out);
    while (const std::optional<Deadline> deadline = earliest_deadline()) {
        if (deadline->at > now) return;
        fire(*deadline);
        drain();
    }
}

std::optional<sim::WallTime> Engine::first_deadline() const {
    const std::optional<Deadline> deadline = earliest_deadline();
    if (!deadline) return std::nullopt;
    return deadline->at;
}

// The answer is built where it will be read; if the statement must wait after all, it is put aside.
Engine::Progress Engine::start(Session& session, const Statement& statement, const QueryPlan& plan,
                               Result& result) {
    session.run.restart(now_);
    const Progress progress = execute(session, statement, plan, result);
    if (progress == Progress::done)
        finish(session, result.state);
    else
        park(session, statement, result);
    return progress;
}

void Engine::park(Session& session, const Statement& statement, Result& result) {
    ensure(session.is_waiting(), "a statement that has not ended waits for something");
    session.run.statement = statement;
    session.run.result = std::move(result);
}

void Engine::resume(Session& session) {
    Run& run = session.run;
    const QueryPlan plan = plan_of(schema_, run.statement);
    if (execute(session, run.statement, plan, run.result) == Progress::waiting)
        return ensure(session.is_waiting(), "a statement that has not ended waits for something");
    finish(session, run.result.state);
    reply(session, std::move(run.result));
}

void Engine::drain() {
    while (!ready_.empty()) {
        Session& session = sessions_[ready_.front()];
        ready_.erase(ready_.begin());
        resume(session);
        work_through_inbox(session);
    }
}

void Engine::work_through_inbox(Session& session) {
    while (!session.inbox.empty() && !session.is_waiting()) {
        const Statement next = std::move(session.inbox.front());
        session.inbox.erase(session.inbox.begin());
        Result result;
        if (start(session, next, plan_of(schema_, next), result) == Progress::done)
            reply(session, std::move(result));
    }
}

void Engine::finish(Session& session, SqlState state) {
    ensure(session.run.queue == 0, "a finished statement stands in no queue");
    using State = Transaction::State;
    const State before = session.transaction.state;
    if (state != SqlState::ok && (before == State::single || before == State::open))
        roll_back(session, RolledBack::Reason::error, state);
    else if (before == State::single)
        commit(session);
}

// Only now is an orphan noticed to be one.
void Engine::reply(Session& session, Result&& result) {
    if (session.client == Session::Client::connected)
        return out_->replies.push_back({.session = session.id, .result = std::move(result)});
    if (session.transaction.state == Transaction::State::open)
        roll_back(session, RolledBack::Reason::disconnected, SqlState::ok);
    sessions_.close(session);
}

Engine::Progress Engine::execute(Session& session, const Statement& statement,
                                 const QueryPlan& plan, Result& result) {
    Transaction& transaction = session.transaction;
    const bool ends =
        std::holds_alternative<Commit>(statement) || std::holds_alternative<Rollback>(statement);
    if (transaction.state == Transaction::State::aborted && !ends) {
        result.state = SqlState::in_failed_sql_transaction;
        return Progress::done;
    }
    const bool controls = ends || std::holds_alternative<Begin>(statement);
    if (transaction.state == Transaction::State::none && !controls) {
        transaction.state = Transaction::State::single;
        transaction.began = now_;
    }
    if (statement.extension) [[unlikely]]
        return execute_extended(session, statement, plan, result);
    return std::visit([&](const auto& kind) { return execute(session, kind, plan, result); },
                      statement);
}

}  // namespace redeliver::model::database
