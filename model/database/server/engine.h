#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "model/database/rows/relation.h"
#include "model/database/rows/schema.h"
#include "model/database/server/commit_log.h"
#include "model/database/server/configuration.h"
#include "model/database/server/output.h"
#include "model/database/server/row_queues.h"
#include "model/database/server/sessions.h"
#include "model/database/server/snapshot.h"
#include "model/database/statements/extension.h"
#include "model/database/statements/filter.h"
#include "model/database/statements/query_plan.h"
#include "model/database/statements/statements.h"
#include "sim/ensure.h"

namespace redeliver::model::database {

/// What is inside a Server; see there for what its members promise.
///
/// A call executes one statement until it ends or must wait, then resumes, one after the other,
/// those whom this set free. Sessions wait for transactions, or behind one another in the queue of
/// a row.
class Engine {
public:
    Engine(Schema schema, const Configuration& configuration);
    Engine(const Engine&) = delete;
    Engine& operator=(const Engine&) = delete;

    const Schema& schema() const { return schema_; }
    const Configuration& configuration() const { return configuration_; }
    void retain(sim::Duration time) { configuration_.retain = time; }
    std::size_t connections() const { return sessions_.size(); }
    std::size_t take_connections();
    std::vector<std::int64_t>& sequences() { return sequences_; }
    void close_taken_connections() { taken_ = 0; }

    SqlState connect(SessionId id);
    bool submit(SessionId id, const Statement& statement, const QueryPlan& plan, sim::WallTime now,
                Result& answer, Output& out);
    void disconnect(SessionId id, sim::WallTime now, Output& out);
    void cancel(SessionId id, sim::WallTime now, Output& out);
    void advance(sim::WallTime now, Output& out);
    std::optional<sim::WallTime> next_deadline() const {
        return waiting_.empty() ? std::nullopt : first_deadline();
    }
    void restart(sim::WallTime now, Output& out);
    void fail_over(sim::Duration lag, sim::WallTime now, Output& out);

    void for_each_row(TableId table, const std::function<void(RowView)>& visit) const;
    std::uint64_t digest() const;
    Snapshot snapshot() const;

private:
    enum class Progress : std::uint8_t { done, waiting };

    struct LockedRow {
        enum class Step : std::uint8_t { locked, waiting, end };
        Step step;
        RowId row = no_row;
    };

    /// A moment at which something is due for a waiting session.
    struct Deadline {
        /// In the order in which they count if they are due at once: a deadlock that is found is
        /// told only after the timeouts have been looked at.
        /// Source: ProcSleep in storage/lmgr/proc.c, ProcessInterrupts in tcop/postgres.c.
        enum class Kind : std::uint8_t { lock_timeout, statement_timeout, deadlock_check };
        sim::WallTime at;
        Kind kind;
        Slot slot;
    };

    /// What a loss has made of a row in all; see Forgotten.
    struct Fate {
        bool seen = false;
        const Value* lost = nullptr;
        const Value* kept = nullptr;
    };
    using Fates = std::map<std::pair<TableId, std::uint64_t>, Fate>;  // By table and birth.

    // Calls (engine.cpp).
    void begin_call(sim::WallTime now, Output& out) {
        sim::ensure(ready_.empty(), "a call resumes everybody whom it sets free");
        for (Relation& each : relations_) each.reclaim();
        now_ = now;
        out_ = &out;
    }
    [[gnu::noinline]] Session* connect_or_refuse(SessionId id, Result& answer);
    Progress start(Session& session, const Statement& statement, const QueryPlan& plan,
                   Result& result);
    [[gnu::noinline]] static void park(Session& session, const Statement& statement,
                                       Result& result);
    void resume(Session& session);
    [[gnu::noinline]] void drain();
    void work_through_inbox(Session& session);
    void finish(Session& session, SqlState state);
    void reply(Session& session, Result&& result);
    [[gnu::noinline]] std::optional<sim::WallTime> first_deadline() const;
    Progress execute(Session& session, const Statement& statement, const QueryPlan& plan,
                     Result& result);

    // Statements (execute_*.cpp).
    Progress execute(Session& session, const Begin& begin, const QueryPlan& plan, Result& result);
    Progress execute(Session& session, const Commit& commit, const QueryPlan& plan, Result& result);
    Progress execute(Session& session, const Rollback& rollback, const QueryPlan& plan,
                     Result& result);
    [[gnu::noinline]] Progress execute(Session& session, const Insert& insert,
                                       const QueryPlan& plan, Result& result);
    [[gnu::noinline]] Progress execute(Session& session, const Select& select,
                                       const QueryPlan& plan, Result& result);
    [[gnu::noinline]] Progress execute(Session& session, const Update& update,
                                       const QueryPlan& plan, Result& result);
    [[gnu::noinline]] Progress execute(Session& session, const Delete& removal,
                                       const QueryPlan& plan, Result& result);
    Progress select_rows(Session& session, const Select& select, const QueryPlan& plan,
                         const Filter& filter, Result& result);
    [[gnu::noinline]] Progress execute_locking(Session& session, const Select& select,
                                               const QueryPlan& plan, const Filter& filter,
                                               Result& result);
    Progress delete_rows(Session& session, TableId table, const QueryPlan& plan,
                         const Filter& filter, Result& result);
    Relation::Draft fill_draft(const Session& session, const Insert& insert);
    [[gnu::noinline]] Progress insert_with_care(Session& session, const Insert& insert,
                                                Result& result);
    std::optional<Progress> find_conflicts(Session& session, const Insert& insert, Result& result);
    void absorb(Session& session, TableId table, Relation::Conflict conflict);
    void drop_draft(Session& session);
    void publish(Session& session, TableId table);
    [[gnu::noinline]] Progress enter_keys(Session& session, TableId table, Result& result);
    bool rewrite(Session& session, const Update& update, const QueryPlan& plan, RowId row,
                 Result& result);
    [[gnu::noinline]] static void leave_out_from_first_overflow(Session& session,
                                                                const Update& update);
    bool next_is_held(const Session& session, TableId table) const;
    void find_rows_to_change(Session& session, TableId table, const QueryPlan& plan,
                             const Filter& filter);
    LockedRow lock_next(Session& session, TableId table, const Filter& filter);

    // Statements with expressions (execute_extended.cpp). They collect the rows that they affect in
    // the result, for RETURNING.
    [[gnu::noinline]] Progress execute_extended(Session& session, const Statement& statement,
                                                const QueryPlan& plan, Result& result);
    Progress run_subqueries(Session& session, const Clauses& clauses, Scope& scope, Result& result);
    Progress update_rows(Session& session, TableId table, const QueryPlan& plan,
                         const Filter& filter, const Clauses& clauses, Result& result);
    Progress insert_rows(Session& session, const Insert& insert, const Clauses& clauses,
                         Scope& scope, Result& result);
    Progress resolve_conflict(Session& session, TableId table, const Clauses& clauses, Scope& scope,
                              Result& result);
    /// Applies the assignments to a locked row. False if that is an error.
    bool write_row(Session& session, TableId table, RowId row, const Clauses& clauses, Scope& scope,
                   Result& result);

    // Transactions (transactions.cpp).
    [[gnu::noinline]] void commit(Session& session);
    std::uint32_t publish_changes(Session& session);
    [[gnu::noinline]] void log_change(Held held, const Relation::Outcome& outcome);
    void tell_change(Session& session, TableId table, const Relation::Outcome& outcome);
    [[gnu::noinline]] void roll_back(Session& session, RolledBack::Reason reason, SqlState error);
    void end_transaction(Session& session, Transaction::State state);
    RowView lasting_view(const Session& session, TableId table, const Value* values);

    // Waits (waits.cpp).
    bool acquire(Session& session, TableId table, const Candidate& candidate, Relation::Row& row);
    [[gnu::noinline]] void wait_for_row(Session& session, TableId table,
                                        const Candidate& candidate);
    void wait_for_transaction(Session& session, Holder holder);
    void begin_wait(Session& session, Wait::For what, Slot transaction);
    Slot blocker(const Session& session) const;
    void stop_waiting(Session& session);
    [[gnu::noinline]] void wake(Session& session);
    void leave_queue(Session& session) {
        if (session.run.queue != 0) step_out_of_queue(session);
    }
    [[gnu::noinline]] void step_out_of_queue(Session& session);
    void interrupt(Session& session, SqlState state);
    bool waits_for_itself(const Session& session) const;
    std::optional<Deadline> earliest_deadline() const;
    void fire(const Deadline& deadline);

    // Losses (losses.cpp).
    void vanish_all();
    void undo_commits_after(sim::WallTime cut);
    void undo(const CommitLog::Change& change, Fate& fate);
    sim::WallTime last_flush() const;

    Relation& relation(TableId table) { return relations_[index(table)]; }
    const Relation& relation(TableId table) const { return relations_[index(table)]; }

    const Schema schema_;
    Configuration configuration_;
    std::vector<Relation> relations_;
    Sessions sessions_;
    std::size_t taken_ = 0;  // Connections of somebody who only holds them.
    RowQueues queues_;
    std::vector<Slot> waiting_;  // Longest first.
    std::vector<Slot> ready_;    // Set free by the call under way, not yet resumed.
    CommitLog log_;
    // The last number of each sequence. No rollback, crash or failover takes one back.
    std::vector<std::int64_t> sequences_;

    // Of the call under way.
    sim::WallTime now_;
    Output* out_ = nullptr;
};

}  // namespace redeliver::model::database
