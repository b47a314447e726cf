#include "scenarios/script/trial/sql_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "scenarios/own/database_server.h"
#include "scenarios/own/query_remarks.h"
#include "scenarios/script/trial/worker.h"

namespace redeliver::script {

namespace {

namespace database = model::database;

/// The arguments of `query`.
enum QueryArgument : std::uint8_t { client_argument, sql_argument, first_parameter };

/// In the order of database::AnyStatement.
constexpr auto commands = std::to_array<std::string_view>(
    {"BEGIN", "COMMIT", "ROLLBACK", "INSERT", "SELECT", "UPDATE", "DELETE"});
constexpr std::size_t first_command_on_a_table = 3;

own::Query parsed(Script& script, const Call& call, std::span<const SqlValue> parameters) {
    if (!script.database)
        throw std::logic_error("found a query, but no table; declare them with schema()");
    own::Query query = script.database->server().sql().query(call.text(sql_argument), parameters);
    const auto used = [&](std::size_t parameter) {
        return std::ranges::contains(query.form->parameters, parameter,
                                     &own::ParameterUse::parameter);
    };
    if (!std::ranges::all_of(std::views::iota(std::size_t{0}, parameters.size()), used))
        throw std::logic_error(
            fmt::format("SQL: found {} parameters, but the statement does not use them all",
                        parameters.size()));
    return query;
}

/// Words the error as PostgreSQL does, where a script may look at its message.
Failure failure_in(const SqlAnswer& answer) {
    constexpr std::size_t code_size = 5;
    Failure failure{.message = answer.error.substr(code_size + 1),
                    .code = answer.error.substr(0, code_size),
                    .constraint = answer.constraint};
    std::ranges::replace(failure.message, '_', ' ');
    if (failure.code == "23505")
        failure.message = fmt::format(R"(duplicate key value violates unique constraint "{}")",
                                      answer.constraint);
    if (failure.code == "23514")
        failure.message =
            fmt::format(R"(new row violates check constraint "{}")", answer.constraint);
    return failure;
}

/// Finds each `now() + x` and `now() - x` whose `x` comes from the parameters, and visits its
/// offset.
template <class Visit>
void for_each_offset(const database::Expression& expression, const own::Query& query,
                     const Visit& visit) {
    using enum database::Expression::Op;
    for (const database::Expression& operand : expression.operands)
        for_each_offset(operand, query, visit);
    if ((expression.op != add && expression.op != subtract) ||
        uses(expression.operands[1], column, in_subquery))
        return;
    database::Scope scope{.arguments = query.values};
    if (const SqlValue offset = evaluate(expression.operands[1], scope); offset.is_integer())
        visit(Duration{offset.integer()});
}

Reply send(SqlConnection& connection, const own::SentQuery& sent, const Whose& whose) {
    const std::string_view command = commands[sent.query.statement.index()];
    const bool ends = command == "COMMIT" || command == "ROLLBACK";
    // PostgreSQL answers the COMMIT of a failed transaction with ROLLBACK, and not with an error.
    const bool has_failed = connection.doom && connection.doom->kind == Failure::Kind::error;
    if (connection.doom && !(ends && has_failed)) return *connection.doom;
    auto outcome = connection.client.query(sent, whose.subject, whose.owner);
    if (!outcome.arrived()) return failure_of(outcome.fate(), "the database");
    if (outcome->ok())
        return SqlResult{std::move(outcome.value()), sent.query.form,
                         has_failed ? "ROLLBACK" : command};
    if (connection.transaction != 0)
        connection.doom = Failure{.message = "current transaction is aborted", .code = "25P02"};
    return failure_in(outcome.value());
}

}  // namespace

std::shared_ptr<SqlConnection> SqlCalls::connection_for(const Task& task) {
    const std::optional<std::string>& client = task.call.arguments[client_argument];
    if (client && clients_.contains(*client)) return clients_[*client];
    if (const auto& own = task.context.transaction; !client && own && own->transaction != 0)
        return own;
    const auto idle = std::ranges::find_if(
        pool_, [](const auto& each) { return each->users == 0 && each->transaction == 0; });
    Script& script = worker_.script;
    const auto place =
        idle != pool_.end()
            ? idle
            : pool_.insert(idle, std::make_shared<SqlConnection>(script.database->client(
                                     script.design.servers.database_timeout)));
    std::shared_ptr<SqlConnection> connection = *place;
    if (client) {
        pool_.erase(place);
        clients_[*client] = connection;
    }
    return connection;
}

void SqlCalls::release(const std::string& client) {
    if (const auto taken = clients_.extract(client)) pool_.push_back(std::move(taken.mapped()));
}

void SqlCalls::end_transactions(const Run& run) {
    if (run.open_calls + run.open_timers > 0) return;
    while (true) {
        const auto open = std::ranges::find(pool_, run.number, &SqlConnection::transaction);
        if (open == pool_.end()) return;
        const std::shared_ptr<SqlConnection> connection = std::move(*open);
        pool_.erase(open);
        if (!connection->doom) connection->client.query("ROLLBACK");
    }
}

void SqlCalls::observe(const Call& call, const own::Query& query, MessageId subject) const {
    Script& script = worker_.script;
    const sim::OperationKind operation = script.database->server().operation_of(query.statement);
    if (subject != MessageId::none && query.statement.index() >= first_command_on_a_table)
        script.observer->note_shared(script.world().operations()[operation]);
    // A condition such as `updated_at < now() - interval '5 minutes'` is a timer.
    const auto note = [&](Duration offset) {
        if (std::chrono::abs(offset) >= std::chrono::milliseconds{100})
            script.observer->note_timer(std::chrono::abs(offset), call.site);
    };
    const auto note_in = [&](const std::optional<database::Expression>& where) {
        if (!where) return;
        const auto in_test = [&](const database::Expression& test) {
            if (uses(test, database::Expression::Op::now, database::Expression::Op::now))
                for_each_offset(test, query, note);
        };
        where->op == database::Expression::Op::logical_and
            ? (void)std::ranges::for_each(where->operands, in_test)
            : in_test(*where);
    };
    for (const own::Binding& binding : query.form->bindings)
        if (binding.source == database::Term::Source::now)
            for_each_offset(binding.amount, query, note);
    if (!query.form->clauses) return;
    note_in(query.form->clauses->where);
    for (const database::Subquery& subquery : query.form->clauses->subqueries)
        note_in(subquery.where);
}

Reply SqlCalls::query(Task& task) {
    Script& script = worker_.script;
    const Call& call = task.call;
    const auto given = std::span(call.arguments).subspan(first_parameter);
    boost::container::small_vector<SqlValue, 4> parameters;
    for (const std::optional<std::string>& each : given)
        parameters.push_back(each ? SqlValue(*each) : SqlValue());
    const own::Query query = script.design.program->refusing(call, [&] {
        return parsed(script, call, {parameters.data(), parameters.size()});
    });
    const std::string_view command = commands[query.statement.index()];
    const bool begins = command == "BEGIN";
    const bool ends = command == "COMMIT" || command == "ROLLBACK";

    const Whose whose = worker_.whose(
        task, sql_argument,
        begins || ends || command == "INSERT" ? 0 : sim::text_hash(call.text(sql_argument)));
    if (command == "INSERT") {
        const MessageId named =
            script.message_in(std::span(call.arguments).subspan(sql_argument), whose.owner);
        worker_.note_effect(task, script.design.servers.tables[query.form->table].name,
                            named == MessageId::none ? whose.owner : named);
    }
    script.note_times(call, given, whose.subject);
    if (script.observer != nullptr) observe(call, query, whose.subject);

    const std::shared_ptr<SqlConnection> connection = connection_for(task);
    const bool is_first_begin = begins && connection->transaction == 0;
    if (is_first_begin) connection->transaction = task.context.run->number;
    if (is_first_begin) connection->writers.clear();
    if (query.statement.index() >= first_command_on_a_table && command != "SELECT")
        script.lines.note_write(connection->writers, query.form->table, call.site);
    if (command == "COMMIT") script.lines.note_commit(connection->writers);
    ++connection->users;
    bool has_own_failure = false;
    Reply reply = worker_.with_faults(
        task, whose.subject, script.database->server().operation_of(query.statement),
        [&] {
            Reply own = send(
                *connection,
                {call.text(sql_argument), {parameters.data(), parameters.size()}, query}, whose);
            has_own_failure = std::holds_alternative<Failure>(own);
            return own;
        },
        command != "ROLLBACK");
    const Failure* const failure = std::get_if<Failure>(&reply);
    // An injected failure ends the transaction, as the real error or the lost connection would.
    if (failure != nullptr && connection->transaction != 0 && !has_own_failure) {
        connection->client.query("ROLLBACK");
        connection->doom =
            failure->kind == Failure::Kind::error
                ? Failure{.message = "current transaction is aborted", .code = "25P02"}
                : failure_of(sim::Fate::refused, "the database");
    }
    --connection->users;
    if (ends || (is_first_begin && failure != nullptr)) {
        // After a failure, the client may still take itself to be in the transaction.
        if (failure != nullptr)
            connection->client = script.database->client(script.design.servers.database_timeout);
        connection->transaction = 0;
        connection->doom.reset();
    }
    if (!call.arguments[client_argument])
        task.context.transaction = connection->transaction == 0 ? nullptr : connection;
    return reply;
}

}  // namespace redeliver::script
