#include "scenarios/own/database.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <stdexcept>
#include <utility>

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
        const own::OneAtATime::Turn turn(turns_);
        const auto outcome = send(query.statement, {}, server_.message_in(query.values));
        if (!outcome.arrived()) return Outcome<SqlAnswer>(outcome.fate());
        SqlAnswer answer = answer_of(query, outcome.value());
        if (server_.system_context().annotated() != nullptr)
            own::remark_on_query(server_, {sql, parameters, query, is_in_transaction_}, answer);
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

    SqlAnswer answer_of(const own::Query& query, const database::Result& result) const {
        SqlAnswer answer{.error = error_of(result), .affected = result.affected};
        const auto* const select = std::get_if<database::Select>(
            &static_cast<const database::AnyStatement&>(query.statement));
        if (select == nullptr || !result.ok()) return answer;
        if (query.counts) {
            answer.columns = {"count"};
            if (select->limit != 0) answer.rows = {{SqlValue(result.rows.size())}};
            return answer;
        }
        const database::Table& table = tables().schema.tables[index(select->table)];
        for (const database::ColumnId column : query.columns)
            answer.columns.push_back(table.columns[index(column)].name);
        for (std::size_t row = 0; row < result.rows.size(); ++row) {
            std::vector<SqlValue>& fields = answer.rows.emplace_back();
            for (const database::ColumnId column : query.columns)
                fields.push_back(result.rows.at(row, column));
        }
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

Outcome<BatchAnswer> DatabaseClient::execute_batch(std::string_view sql,
                                                   std::span<const SqlValue> parameters) {
    return connection_->execute_batch(sql, parameters);
}

Database::Database(System& system, std::string_view tables, const DatabaseOptions& options)
    : server_(std::make_unique<own::DatabaseServer>(
          system.system_context(), own::SqlCache::of(tables),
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
        answer.columns.push_back(column.name);
    server_->server().for_each_row(
        *id, [&](database::RowView row) { answer.rows.emplace_back(row.begin(), row.end()); });
    answer.affected = answer.rows.size();
    return answer;
}

}  // namespace redeliver
