#include "model/database/server/server.h"

#include <utility>

#include <algorithm>
#include <ranges>

#include "model/database/server/engine.h"
#include "model/database/statements/extension.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

Server::Server(Schema schema, Configuration configuration)
    : engine_(std::make_unique<Engine>(std::move(schema), configuration)) {}

Server::Server(Server&&) noexcept = default;
Server& Server::operator=(Server&&) noexcept = default;
Server::~Server() = default;

const Schema& Server::schema() const { return engine_->schema(); }

const Configuration& Server::configuration() const { return engine_->configuration(); }

void Server::retain(sim::Duration time) { engine_->retain(time); }

SqlState Server::connect(SessionId session) { return engine_->connect(session); }

void Server::submit(SessionId session, const Statement& statement, sim::WallTime now, Output& out) {
    const auto earlier = std::ssize(out.replies);
    Result answer;
    if (submit(session, statement, now, answer, out))
        out.replies.insert(out.replies.begin() + earlier,
                           {.session = session, .result = std::move(answer)});
}

bool Server::submit(SessionId session, const Statement& statement, sim::WallTime now,
                    Result& answer, Output& out) {
    return engine_->submit(session, statement, plan_of(schema(), statement), now, answer, out);
}

bool Server::submit(SessionId session, const Prepared& prepared, sim::WallTime now, Result& answer,
                    Output& out) {
    sim::ensure(&prepared.schema() == &schema(), "a statement was prepared for its server");
    return engine_->submit(session, prepared.statement(), prepared.plan(), now, answer, out);
}

void Server::disconnect(SessionId session, sim::WallTime now, Output& out) {
    engine_->disconnect(session, now, out);
}

void Server::cancel(SessionId session, sim::WallTime now, Output& out) {
    engine_->cancel(session, now, out);
}

void Server::advance(sim::WallTime now, Output& out) { engine_->advance(now, out); }

std::optional<sim::WallTime> Server::next_deadline() const { return engine_->next_deadline(); }

void Server::restart_after_process_loss(sim::WallTime now, Output& out) {
    engine_->restart(now, out);
}

void Server::restart_after_machine_loss(sim::WallTime now, Output& out) {
    engine_->restart(now, out);
}

void Server::fail_over(sim::Duration lag, sim::WallTime now, Output& out) {
    engine_->fail_over(lag, now, out);
}

std::size_t Server::connections() const { return engine_->connections(); }

void Server::for_each_row(TableId table, const std::function<void(RowView)>& visit) const {
    engine_->for_each_row(table, visit);
}

std::uint64_t Server::digest() const { return engine_->digest(); }

void Server::draw_serial_ids(Statement& statement) {
    using enum Expression::Op;
    const auto is_serial = [](const Expression& each) {
        return uses(each, next_number, next_number);
    };
    if (!statement.extension ||
        std::ranges::none_of(statement.extension->clauses->rows | std::views::join, is_serial))
        return;
    auto clauses = std::make_shared<Clauses>(*statement.extension->clauses);
    Scope scope{.sequences = &engine_->sequences()};
    const auto draw = [&](this const auto& self, Expression& each) -> void {
        if (each.op == next_number) each = {.constant = evaluate(each, scope)};
        std::ranges::for_each(each.operands, self);
    };
    std::ranges::for_each(clauses->rows | std::views::join, draw);
    statement.extension =
        std::make_shared<Extension>(std::move(clauses), statement.extension->arguments);
}

std::size_t Server::take_connections() { return engine_->take_connections(); }

void Server::close_taken_connections() { engine_->close_taken_connections(); }

Snapshot Server::snapshot() const { return engine_->snapshot(); }

}  // namespace redeliver::model::database
