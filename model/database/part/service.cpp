#include "model/database/part/service.h"

#include <chrono>
#include <utility>
#include <variant>

#include "model/database/part/orders.h"

namespace redeliver::model {

namespace {

/// The session for admin commands and initial data. It cannot clash with a client's session,
/// because the network numbers those from 1.
constexpr database::SessionId admin_session{0};

}  // namespace

DatabaseService::DatabaseService(sim::World& world, database::Schema schema,
                                 const database::Configuration& configuration, Replica replica)
    : world_(world), replica_(replica), server_(std::move(schema), configuration) {
    make_room_for(0);
}

DatabaseService::~DatabaseService() = default;

database::SqlState DatabaseService::load(const database::Statement& statement) {
    constexpr sim::WallTime long_ago = sim::wall_start - std::chrono::days{365};
    database::Result answer;
    database::Result other;
    // now() is the time of BEGIN, which must be the start of the trial.
    server_.submit(admin_session, database::Begin{}, sim::wall_start, other, out_);
    server_.submit(admin_session, statement, long_ago, answer, out_);
    server_.submit(admin_session, database::Commit{}, long_ago, other, out_);
    server_.disconnect(admin_session, long_ago, out_);
    out_.clear();
    return answer.state;
}

void DatabaseService::make_room_for(std::size_t session) { sessions_.resize(session + 64); }

void DatabaseService::on_request(sim::ExchangeId exchange) {
    const database::SessionId id{world_.network().session_of(exchange)};
    Session& client = session(id);
    client.exchange = exchange;
    client.client = world_.network().client_of(exchange);
    client.about = world_.network().address_of(exchange).subject;
    client.sent = world_.network().sent_step(exchange);
    auto& [request, answer] = exchanges_[exchange];
    if (!request.batch.empty()) [[unlikely]]
        return start_batch(id, request.batch);
    const bool is_answered = submit(id, request, answer);
    report_events();
    if (is_answered) {
        if (!answer.ok()) report_failure(session(id), answer.state);
        world_.network().reply(exchange, database::hash(answer));
    }
    if (!out_.replies.empty()) send_replies();
    if (may_have_deadline_) arm_timer();
}

inline bool DatabaseService::submit(database::SessionId id, const DatabaseRequest& request,
                                    database::Result& answer) {
    const sim::WallTime now = world_.wall_now(node_);
    database::Prepared* const prepared = request.prepared;
    if (prepared != nullptr) prepared->bind({request.values.data(), request.parameters});
    if (witness_ != nullptr)
        witness_->submitted(id, prepared != nullptr ? prepared->statement() : request.statement,
                            now);
    return prepared != nullptr ? server_.submit(id, *prepared, now, answer, out_)
                               : server_.submit(id, request.statement, now, answer, out_);
}

bool DatabaseService::Batch::add(const database::Result& next) {
    result.state = next.state;
    result.tag = next.tag;
    if (!next.ok()) return true;
    const database::Value affected(next.affected);
    result.rows.append({&affected, 1});
    result.affected += next.affected;
    return result.rows.size() == statements.size();
}

void DatabaseService::start_batch(database::SessionId id,
                                  std::vector<database::Statement>& statements) {
    // Move the statements out, because the request's slot is reused if its client times out.
    Batch batch{std::exchange(statements, {})};
    if (continue_batch(id, batch)) {
        send_reply(id, std::move(batch.result));
    } else {
        batches_.emplace(id, std::move(batch));
    }
    deliver();
}

bool DatabaseService::continue_batch(database::SessionId id, Batch& batch) {
    const sim::WallTime now = world_.wall_now(node_);
    database::Result answer;
    do {
        const database::Statement& statement = batch.statements[batch.result.rows.size()];
        if (witness_ != nullptr) witness_->submitted(id, statement, now);
        const bool is_answered = server_.submit(id, statement, now, answer, out_);
        report_events();
        if (!is_answered) return false;
    } while (!batch.add(answer));
    return true;
}

void DatabaseService::on_disconnect(sim::SessionNumber number) {
    batches_.erase(database::SessionId{number});
    const sim::WallTime now = world_.wall_now(node_);
    if (witness_ != nullptr) witness_->disconnected(database::SessionId{number}, now);
    server_.disconnect(database::SessionId{number}, now, out_);
    deliver();
}

void DatabaseService::on_timer() {
    server_.advance(world_.wall_now(node_), out_);
    deliver();
}

void DatabaseService::on_crash(sim::CrashOf of) {
    const sim::WallTime now = world_.wall_now(node_);
    if (witness_ != nullptr) witness_->lost(now);
    forget_strangers();
    batches_.clear();
    if (of == sim::CrashOf::process) {
        server_.restart_after_process_loss(now, out_);
    } else {
        server_.restart_after_machine_loss(now, out_);
    }
    deliver();
}

void DatabaseService::on_failover(sim::Duration lag) {
    const sim::WallTime now = world_.wall_now(node_);
    if (witness_ != nullptr) witness_->lost(now);
    forget_strangers();
    batches_.clear();
    const sim::Duration behind = replica_ == Replica::keeps_up ? sim::Duration{} : lag;
    server_.fail_over(behind, now, out_);
    deliver();
}

bool DatabaseService::understands(std::string_view words) const {
    if (words == database_orders::take_connections) return true;
    const auto table = database_orders::locked_table_in(words);
    return table && (*table == database_orders::anything || server_.schema().find_table(*table));
}

bool DatabaseService::obey(std::string_view words, sim::Duration) {
    if (words == database_orders::take_connections) {
        ++takers_;
        return server_.take_connections() > 0;
    }
    if (lock_holders_++ > 0) return false;  // An earlier command still holds locks.
    const std::string_view locked = database_orders::locked_table_in(words).value();
    bool has_rows = false;
    submit_for_stranger(database::Begin{});
    const auto& tables = server_.schema().tables;
    for (std::size_t index = 0; index < tables.size(); ++index) {
        if (locked != database_orders::anything && locked != tables[index].name) continue;
        const auto table = static_cast<database::TableId>(index);
        server_.for_each_row(table, [&](database::RowView) { has_rows = true; });
        submit_for_stranger(
            database::Select{.table = table, .lock = database::Select::Lock::for_update});
    }
    return has_rows;
}

void DatabaseService::relent(std::string_view words) {
    if (words == database_orders::take_connections) {
        if (takers_ == 0) return;
        if (--takers_ == 0) server_.close_taken_connections();
    } else if (lock_holders_ > 0) {
        --lock_holders_;
        if (lock_holders_ == 0) submit_for_stranger(database::Commit{});
    }
}

void DatabaseService::submit_for_stranger(const database::Statement& statement) {
    session(admin_session).client = node_;
    const sim::WallTime now = world_.wall_now(node_);
    if (witness_ != nullptr) witness_->submitted(admin_session, statement, now);
    server_.submit(admin_session, statement, now, out_);
    deliver();
}

void DatabaseService::deliver() {
    report_events();
    send_replies();
    arm_timer();
}

inline void DatabaseService::report_events() {
    ++changes_;
    for (const database::Event& event : out_.events) {
        may_have_deadline_ |= std::holds_alternative<database::Waited>(event);
        report(event);
    }
    out_.events.clear();
}

void DatabaseService::report_failure(const Session& client, database::SqlState state) {
    world_.record(client.client, client.about,
                  StatementFailed{.state = static_cast<std::uint32_t>(state)});
}

void DatabaseService::send_replies() {
    // NOLINTNEXTLINE(modernize-loop-convert): a batch that goes on may append replies.
    for (std::size_t next = 0; next < out_.replies.size(); ++next) {
        auto [id, result] = std::move(out_.replies[next]);
        if (const auto waiting = batches_.find(id); waiting != batches_.end()) {
            Batch& batch = waiting->second;
            if (!batch.add(result) && !continue_batch(id, batch)) continue;
            result = std::move(batch.result);
            batches_.erase(waiting);
        }
        send_reply(id, std::move(result));
    }
    out_.replies.clear();
}

void DatabaseService::send_reply(database::SessionId id, database::Result&& result) {
    const Session& client = session(id);
    if (!result.ok()) report_failure(client, result.state);
    if (id == admin_session || !world_.network().is_owed(client.exchange)) return;
    const std::uint64_t content = database::hash(result);
    exchanges_[client.exchange].reply = std::move(result);
    world_.network().reply(client.exchange, content);
}

void DatabaseService::arm_timer() {
    const auto deadline = server_.next_deadline();
    may_have_deadline_ = deadline.has_value();
    if (!world_.node(node_).is_alive || !deadline) return world_.set_timer(node_, {});
    world_.set_timer(node_, world_.instant_of(node_, *deadline));
}

void DatabaseService::report_rollback(const database::RolledBack& event) {
    const Session& client = session(event.session);
    world_.record(client.client, client.about,
                  RolledBack{.reason = static_cast<std::uint32_t>(event.reason)});
}

}  // namespace redeliver::model
