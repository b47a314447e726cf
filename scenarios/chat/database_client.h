#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/chat/steps.h"
#include "model/database/rows/results.h"
#include "model/database/statements/statements.h"
#include "model/operations.h"
#include "scenarios/chat/chat_database.h"
#include "scenarios/chat/connection_pool.h"
#include "scenarios/story/policies.h"
#include "sim/exchange.h"
#include "sim/made.h"
#include "sim/process.h"

namespace redeliver::scenarios {

/// A connection to the database with the statements that the chat back end sends, one at a time.
///
/// Every call blocks until its fate is known. An error of the server has *arrived*: see
/// `Result::state`; a call that returns rows and met an error is *refused*, for it has told
/// nothing. Within a transaction a lost connection refuses what follows, since the server has
/// rolled back, or will.
class DatabaseClient {
public:
    using Result = model::database::Result;
    template <class T>
    using Outcome = sim::Outcome<T>;

    /// With a connection of its own.
    DatabaseClient(sim::Process& self, ChatDatabase& service, sim::Duration timeout);
    /// Over a connection that somebody else keeps, with no transaction open on it.
    DatabaseClient(sim::Process& self, ChatDatabase& service, sim::Duration timeout,
                   sim::ConnectionId connection);
    /// Connections that several share, and how long one is waited for.
    struct Shared {
        ConnectionPool& pool;
        sim::Duration patience;
    };
    /// Borrows a connection for each transaction, and for each statement outside of one. Where none
    /// is free in time, the request is refused.
    DatabaseClient(sim::Process& self, ChatDatabase& service, sim::Duration timeout,
                   const Shared& shared);

    struct Run {
        sim::Subject run = sim::Subject::none;
        std::uint32_t session = 0;
        model::Status status = model::Status::none;
    };

    /// INSERT INTO runs … ON CONFLICT DO NOTHING, which returns no row: affected is 1 or 0.
    Outcome<Result> insert_run(sim::Subject run, std::string_view key, std::uint32_t session,
                               sim::Subject about);
    Outcome<std::optional<Run>> find_run_by_key(std::string_view key, sim::Subject about);
    Outcome<std::optional<Run>> find_run(sim::Subject run);
    enum class Stale : std::uint8_t { pending, pending_or_running };
    /// Runs that are older than `age` by the server's clock and still pending, or not done yet,
    /// oldest first.
    Outcome<std::vector<Run>> stale_runs(sim::Duration age, std::size_t limit, Stale statuses);
    /// UPDATE runs SET status = …; conditional ones leave runs alone that are done or failed.
    Outcome<Result> set_status(sim::Subject run, model::Status status, std::string_view reason,
                               StatusChanges changes);
    Outcome<Result> begin(sim::Subject about);
    Outcome<Result> commit(sim::Subject about);
    Outcome<Result> rollback(sim::Subject about);

    struct Message {
        sim::Subject run;
        std::uint32_t session = 0;
        std::uint32_t execution = 1;  ///< Makes the message's own id.
    };
    enum class OnConflict : std::uint8_t { do_nothing, fail };
    Outcome<Result> insert_reply(const Message& message, OnConflict on_conflict);
    Outcome<bool> has_reply(sim::Subject run);

    /// INSERT INTO outbox: the run is to be published.
    Outcome<Result> insert_outbox(sim::Subject run, std::uint32_t session, sim::Subject about);
    /// What is to be published, oldest first.
    Outcome<std::vector<Run>> read_outbox(std::size_t limit, OutboxLock lock);
    Outcome<Result> delete_outbox(sim::Subject run);

    /// From which statuses a run may become `running`.
    enum class RunningFrom : std::uint8_t { pending, pending_or_running };
    /// UPDATE runs SET status = running, worker = …, claimed_at = now() WHERE status …
    Outcome<Result> start_running(sim::Subject run, std::string_view worker, RunningFrom from);
    /// UPDATE runs SET status = done WHERE status = running.
    Outcome<Result> finish_running(sim::Subject run);

    /// INSERT INTO processed_messages … ON CONFLICT DO NOTHING.
    Outcome<Result> insert_mark(sim::Subject run);
    Outcome<bool> has_mark(sim::Subject run);

    /// INSERT INTO leases, with token 1, ON CONFLICT DO NOTHING.
    Outcome<Result> insert_lease(sim::Subject run, std::string_view owner, sim::Duration lasts);
    /// UPDATE leases SET owner = …, token = token + 1 WHERE expires_at < now().
    Outcome<Result> take_over_lease(sim::Subject run, std::string_view owner, sim::Duration lasts);
    /// UPDATE leases SET owner = …, expires_at = … whoever has it.
    Outcome<Result> renew_lease(sim::Subject run, std::string_view owner, sim::Duration lasts);
    /// The token of a lease, if it is this owner's.
    Outcome<std::optional<std::int64_t>> lease_token(sim::Subject run, std::string_view owner);
    /// SELECT … FOR UPDATE of this owner's lease with this token, which then nobody takes over
    /// until the transaction ends: affected is 1 or 0.
    Outcome<Result> keep_lease(sim::Subject run, std::string_view owner, std::int64_t token);

    bool is_in_transaction() const { return is_in_transaction_; }

private:
    /// The statement that `make` returns, which is built where the server will read it.
    template <class Make>
    Outcome<Result> send(model::Operation operation, sim::Subject about, const Make& make) {
        return send_written(operation, about, [&make](model::DatabaseRequest& slot) {
            slot.unprepared().emplace<std::invoke_result_t<Make>>(sim::Made{make});
        });
    }
    template <class... Values>
    Outcome<Result> send_prepared(model::Operation operation, sim::Subject about,
                                  model::database::Prepared& prepared, const Values&... values) {
        return send_written(operation, about, [&](model::DatabaseRequest& slot) {
            slot.execute(prepared, values...);
        });
    }
    template <class Write>
    Outcome<Result> send_written(model::Operation operation, sim::Subject about,
                                 const Write& write) {
        const bool is_connected = !shared_ || is_in_transaction_ || borrow_connection(about);
        Outcome<Result> outcome = is_connected ? sim::request(self_, service_.exchanges(),
                                                              addressed(operation, about), write)
                                               : Outcome<Result>(sim::Fate::refused);
        if (is_connected) follow_transaction(operation, outcome);
        return outcome;
    }
    sim::RequestTo addressed(model::Operation operation, sim::Subject about) const {
        return {.connection = connection_,
                .operation = model::number(operation),
                .subject = about,
                .timeout = timeout_,
                .continuity = is_in_transaction_ ? sim::Network::Continuity::same_session
                                                 : sim::Network::Continuity::any_session};
    }
    void follow_transaction(model::Operation operation, const Outcome<Result>& outcome);
    bool borrow_connection(sim::Subject about);
    model::database::TableId outbox() const;
    static Outcome<std::optional<Run>> first_run(const Outcome<Result>& selected);
    static Outcome<bool> has_rows(const Outcome<Result>& selected);

    sim::Process& self_;
    ChatDatabase& service_;
    sim::ConnectionId connection_;
    sim::Duration timeout_;
    std::optional<Shared> shared_ = {};
    bool is_in_transaction_ = false;
};

/// The answer came, and it is no error.
inline bool succeeded(const sim::Outcome<model::database::Result>& outcome) {
    return outcome.arrived() && outcome->ok();
}

}  // namespace redeliver::scenarios
