#include "scenarios/own/database.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <stdexcept>
#include <utility>

#include "scenarios/json/printable.h"
#include "scenarios/own/database_server.h"
#include "scenarios/own/query_remarks.h"
#include "scenarios/own/sql.h"
#include "scenarios/own/system_context.h"
#include "scenarios/own/waiting_line.h"
#include "scenarios/story/node_names.h"
#include "sim/exchange.h"

namespace redeliver {

namespace database = model::database;

const SqlValue& SqlAnswer::at(std::size_t row, std::string_view column) const {
    const auto found = std::ranges::find(columns, column);
    if (row >= rows.size() || found == columns.end())
        throw std::out_of_range(fmt::format("no field '{}' in row {} of an answer of {} rows",
                                            column, row, rows.size()));
    return rows[row][static_cast<std::size_t>(found - columns.begin())];
}

/// The connection behind a DatabaseClient and its copies. Several processes of one node may share
/// it.
class DatabaseConnection {
public:
    DatabaseConnection(sim::Process& self, own::DatabaseServer& server, Duration timeout)
        : server_(server),
          connection_(self.world().network().connect(self.node(), server.node())),
          timeout_(timeout) {}

    Outcome<SqlAnswer> query(std::string_view sql, std::span<const SqlValue> parameters) {
        const own::Query query = server_.sql().query(sql, parameters);
        return run({sql, parameters, query}, query.statement, server_.message_in(query.values));
    }

    Outcome<SqlAnswer> run(own::SentQuery sent, const database::Statement& statement,
                           std::optional<sim::Subject> message) {
        const own::OneAtATime::Turn turn(turns_);
        const auto outcome = send(statement, {}, message);
        if (!outcome.arrived()) return Outcome<SqlAnswer>(outcome.fate());
        SqlAnswer answer = answer_of(*sent.query.form, outcome.value());
        // An aggregate has a row even if it has read none.
        if (const auto* const select = std::get_if<database::Select>(&sent.query.statement);
            select != nullptr && select->limit == 0)
            answer.rows.clear();
        sent.is_in_transaction = is_in_transaction_;
        if (server_.system_context().annotated() != nullptr)
            own::remark_on_query(server_, sent, answer);
        return Outcome<SqlAnswer>(std::move(answer));
    }

    Outcome<BatchAnswer> execute_batch(std::string_view sql, std::span<const SqlValue> parameters) {
        const std::size_t width = server_.sql().parameter_count(sql);
        if (width == 0 || parameters.size() % width != 0)
            throw std::logic_error(
                fmt::format("execute_batch() needs whole groups of parameters: found {} for a "
                            "statement with {}",
                            parameters.size(), width));
        std::vector<database::Statement> batch;
        batch.reserve(parameters.size() / width);
        std::optional<sim::Subject> message;
        for (; !parameters.empty(); parameters = parameters.subspan(width)) {
            const own::Query& query = server_.sql().query(sql, parameters.first(width));
            if (std::holds_alternative<database::Select>(query.statement))
                throw std::logic_error(
                    "execute_batch() takes INSERT, UPDATE or DELETE, not SELECT");
            if (!message) message = server_.message_in(query.values);
            batch.push_back(query.statement);
        }
        const own::OneAtATime::Turn turn(turns_);
        if (is_cut_off_) return Outcome<BatchAnswer>(sim::Fate::refused);
        if (!is_in_transaction_)
            throw std::logic_error("execute_batch() needs a transaction: send BEGIN first");
        if (batch.empty()) return Outcome<BatchAnswer>(BatchAnswer{});
        const database::Statement first = batch.front();
        const auto outcome = send(first, std::move(batch), message);
        if (!outcome.arrived()) return Outcome<BatchAnswer>(outcome.fate());
        BatchAnswer answer{.error = error_of(outcome.value())};
        answer.affected.reserve(outcome->rows.size());
        for (std::size_t row = 0; row < outcome->rows.size(); ++row)
            answer.affected.push_back(static_cast<std::uint64_t>(outcome->rows[row][0].integer()));
        return Outcome<BatchAnswer>(std::move(answer));
    }

private:
    const own::Tables& tables() const { return server_.tables(); }

    /// Sends the statement, or the batch that starts with it.
    Outcome<database::Result> send(const database::Statement& statement,
                                   std::vector<database::Statement> batch,
                                   std::optional<sim::Subject> message) {
        const bool begins = std::holds_alternative<database::Begin>(statement);
        const bool ends = std::holds_alternative<database::Commit>(statement) ||
                          std::holds_alternative<database::Rollback>(statement);
        if (is_cut_off_) {
            is_cut_off_ = !begins && !ends;
            if (!begins) return Outcome<database::Result>(sim::Fate::refused);
        }
        if (message) about_ = *message;
        auto outcome =
            sim::request(*sim::Process::current(), server_.exchanges(),
                         {.connection = connection_,
                          .operation = server_.operation_of(statement),
                          .subject = about_,
                          .timeout = timeout_,
                          .continuity = is_in_transaction_ ? sim::Network::Continuity::same_session
                                                           : sim::Network::Continuity::any_session},
                         [&](model::DatabaseRequest& slot) {
                             slot.unprepared() = statement;
                             // PostgreSQL draws an id some time before it commits, even without
                             // BEGIN. The model does both at once, so the request's latency stands
                             // for that time.
                             if (statement.extension) server_.draw_serial_ids(slot.unprepared());
                             slot.batch = std::move(batch);
                         });
        if (!outcome.arrived()) is_cut_off_ = (begins || is_in_transaction_) && !ends;
        is_in_transaction_ = outcome.arrived() && !ends && (begins || is_in_transaction_);
        if (!is_in_transaction_) about_ = sim::Subject::none;
        return outcome;
    }

    static std::string error_of(const database::Result& result) {
        return result.ok() ? "" : fmt::format("{} {}", code(result.state), name(result.state));
    }

    SqlAnswer answer_of(const own::QueryForm& form, const database::Result& result) const {
        SqlAnswer answer{.error = error_of(result), .affected = result.affected};
        if (result.violated)
            answer.constraint =
                result.state == database::SqlState::check_violation
                    ? tables().checks[form.table][index(*result.violated)].name
                    : tables().schema.tables[form.table].unique_keys[index(*result.violated)].name;
        if (form.names.empty() || !result.ok()) return answer;
        answer.columns = form.names;
        database::Scope scope;
        const database::Rows projected =
            form.outputs.empty() ? database::Rows() : project(form.outputs, result.rows, scope);
        const database::Rows& rows = form.outputs.empty() ? result.rows : projected;
        for (std::size_t row = 0; row < rows.size(); ++row)
            answer.rows.emplace_back(rows[row].begin(), rows[row].end());
        return answer;
    }

    own::OneAtATime turns_;
    own::DatabaseServer& server_;
    sim::ConnectionId connection_;
    Duration timeout_;
    bool is_in_transaction_ = false;
    bool is_cut_off_ = false;  // The connection was lost in the middle of a transaction.
    // The message that the open transaction is about. Its COMMIT is attributed to that message too.
    sim::Subject about_ = sim::Subject::none;
};

Outcome<SqlAnswer> DatabaseClient::query(std::string_view sql,
                                         std::initializer_list<SqlValue> parameters) {
    return connection_->query(sql, std::span(parameters.begin(), parameters.size()));
}

Outcome<SqlAnswer> DatabaseClient::query(const own::SentQuery& sent, MessageId subject,
                                         MessageId owner) {
    const auto message = subject == MessageId::none ? std::nullopt : std::optional(subject);
    if (!std::holds_alternative<database::Insert>(sent.query.statement))
        return connection_->run(sent, sent.query.statement, message);
    database::Statement owned = sent.query.statement;
    std::get<database::Insert>(owned).row.back() = SqlValue(owner);
    return connection_->run(sent, owned, message);
}

Outcome<BatchAnswer> DatabaseClient::execute_batch(std::string_view sql,
                                                   std::span<const SqlValue> parameters) {
    return connection_->execute_batch(sql, parameters);
}

Database::Database(System& system, std::string_view tables, const DatabaseOptions& options)
    : Database(system, tables, options, own::SqlClient::cpp) {}

Database::Database(System& system, std::string_view tables, const DatabaseOptions& options,
                   own::SqlClient client)
    : server_(std::make_unique<own::DatabaseServer>(
          system.system_context(), own::SqlCache::of(tables, client),
          static_cast<std::size_t>(std::max(options.max_connections, 0)),
          options.replicates_synchronously ? own::DatabaseServer::Replica::keeps_up
                                           : own::DatabaseServer::Replica::lags)) {
    if (system.world().find_node(model::postgres_node_name))
        throw std::logic_error("a system has one database at most");
    server_->attach(system.add_node(*server_,
                                    {.name = std::string(model::postgres_node_name),
                                     .service = server_.get(),
                                     .obedient = server_.get()},
                                    scenarios::Role::database));
    for (const database::Table& table : server_->tables().schema.tables)
        system.system_context().add_table(table.name);
    for (const std::string& insert : server_->tables().first_rows)
        if (const auto state = server_->load(server_->sql().query(insert, {}).statement);
            state != database::SqlState::ok)
            throw std::logic_error(fmt::format("SQL: \"{}\" ends with {}",
                                               scenarios::printable(insert, 100), name(state)));
}

Database::~Database() = default;

DatabaseClient Database::client(Duration timeout) {
    sim::Process* const self = sim::Process::current();
    if (self == nullptr)
        throw std::logic_error("only actors and services have clients: take it within one");
    return DatabaseClient(std::make_shared<DatabaseConnection>(*self, *server_, timeout));
}

SqlAnswer Database::committed(std::string_view table) const {
    const auto id = server_->tables().schema.find_table(table);
    if (!id) throw std::logic_error(fmt::format("the database has no table '{}'", table));
    server_->system_context().promises().note_read(table);
    SqlAnswer answer;
    for (const database::Column& column : server_->tables().schema.tables[index(*id)].columns)
        if (!column.is_hidden) answer.columns.push_back(column.name);
    server_->server().for_each_row(*id, [&](database::RowView row) {
        row = row.first(answer.columns.size());
        answer.rows.emplace_back(row.begin(), row.end());
    });
    answer.affected = answer.rows.size();
    return answer;
}

}  // namespace redeliver
