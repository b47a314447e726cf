#pragma once

#include <algorithm>
#include <list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "model/redis/execution/blocked_reads.h"
#include "model/redis/execution/call.h"
#include "model/redis/execution/watched_keys.h"
#include "model/redis/keyspace/keyspace.h"
#include "model/redis/persistence/journal.h"
#include "model/redis/server/server.h"
#include "model/redis/values/names.h"
#include "sim/ensure.h"

namespace redeliver::model::redis {

/// The state of a connection between MULTI and EXEC.
struct Transaction {
    enum class Health : std::uint8_t { sound, broken };
    std::vector<Command> queued;
    /// Becomes `broken` if a command is refused while it is being queued. EXEC then aborts.
    Health health = Health::sound;
};

/// The state of a connection that affects its next command. Most connections have no such state,
/// and then no Session is stored for them.
struct Session {
    std::optional<Transaction> transaction;
    /// Commands that were pipelined after a blocked read. They run when the read ends.
    std::list<Command> waiting;

    bool is_idle() const { return !transaction && waiting.empty(); }
};

/// The private state of a Server. Invariants:
///
/// 1. After every public call, `is_settled` is true: no woken read is left to serve.
/// 2. `logged` is empty between commands. All writes of one command form one journal record.
/// 3. A session that waits in `blocked` has no open transaction.
struct Server::State {
    enum class Role : std::uint8_t { primary, replica };

    explicit State(const Configuration& given);

    Configuration configuration;
    Names names;
    Keyspace keys;
    WatchedKeys watched;
    BlockedReads blocked;
    std::map<SessionId, Session> sessions;
    std::optional<Journal> journal;
    Role role = Role::primary;
    /// The writes of the current command so far. They are appended to `journal`, the log of writes
    /// from which data is restored after a crash or failover.
    std::vector<Command> logged;
    /// The callback that answers `Hosted` commands, which concern the connection or the server
    /// process, not the data. It may be empty if none are submitted.
    Host host;
    /// The sessions that were unblocked and have pipelined commands to run, in the order of
    /// unblocking.
    std::list<SessionId> resumed;

    /// Handles a command whose turn has come: no earlier command of its connection is still
    /// blocked.
    void perform(SessionId session, const Command& command, sim::WallTime now, Output& out);
    /// Whether the session's next command can take the fast path: no timeout or expiry is due, and
    /// nothing could delay, queue or refuse the command.
    bool executes_at_once(SessionId session, sim::WallTime now) {
        return !is_due(now) && sessions.empty() && refuses_nothing() && is_settled() &&
               blocked.find(session) == nullptr;
    }
    /// Executes a command that is outside a transaction and has passed the checks of `why_not`.
    void execute_alone(SessionId session, const Command& command, sim::WallTime now, Output& out);
    [[gnu::noinline]] void execute_and_finish(SessionId session, const Command& command,
                                              sim::WallTime now, Output& out);
    void finish_call(sim::WallTime now, Output& out) {
        if (!is_settled()) settle(now, out);
        sim::ensure(logged.empty(), "what a command propagates has been recorded");
    }
    /// Serves the blocked reads whose keys have changed, and then the commands that were pipelined
    /// after those reads. Repeats until no such work is left.
    void settle(sim::WallTime now, Output& out);
    bool is_settled() const { return !blocked.has_signalled() && resumed.empty(); }
    void forget_if_idle(SessionId session);

    // Transactions.
    void queue(SessionId session, Transaction& transaction, const Command& command, Output& out);
    void begin_transaction(SessionId session, Output& out);
    void execute_transaction(SessionId session, sim::WallTime now, Output& out);
    void end_transaction(SessionId session);
    void discard_transaction(SessionId session, Output& out);
    bool refuses_nothing() const { return role == Role::primary && !configuration.memory_limit; }
    std::optional<Refusal> why_not(const Command& command) const;

    // Single commands.
    struct Perform;
    Call call_by(SessionId session, sim::WallTime now, Output& out) {
        return {.keys = keys,
                .names = names,
                .configuration = configuration,
                .now = to_millis(now),
                .session = session,
                .watched = &watched,
                .blocked = &blocked,
                .events = &out.events,
                .log = journal ? &logged : nullptr};
    }
    Reply answer_as_host(SessionId session, const Hosted& command, sim::WallTime now, Output& out);
    void record(sim::WallTime now) {
        if (!logged.empty()) journal->append(now, logged, names);
    }

    // Blocking reads.
    void block(SessionId session, Xread command, sim::WallTime now);
    void block(SessionId session, const Xreadgroup& command, sim::WallTime now);
    void block(SessionId session, const SharedCommand& read, Milliseconds time, sim::WallTime now);
    /// Ends the read with the reply that `make` returns.
    template <class Make>
    void unblock(BlockedRead& read, Output& out, Make make) {
        blocked.remove(read);
        out.reply(read.session, make);
        resume(read.session);
    }
    void resume(SessionId session) {
        if (!sessions.empty() && sessions.contains(session)) resumed.push_back(session);
    }
    void serve_queue(const BlockedReads::Queue& queue, sim::WallTime now, Output& out);
    void retry_queue(const BlockedReads::Queue& queue, sim::WallTime now, Output& out);

    // Time.
    static constexpr sim::WallTime never = sim::WallTime::max();
    bool is_due(sim::WallTime now) const { return next_deadline() <= now; }
    void advance(sim::WallTime now, Output& out);
    void expire(std::string key, sim::WallTime now, Output& out);
    sim::WallTime next_expiry() const;
    sim::WallTime next_deadline() const {
        const sim::WallTime timeout = blocked.next_timeout();
        if (keys.expiring() == 0) [[likely]]
            return timeout;
        return std::min(timeout, next_expiry());
    }

    // Faults.
    void lose_connections();
    void survive_with(Keyspace survivors, Output& out);
    void reload_log(sim::WallTime now);
    void load_from_disk(std::uint64_t records, sim::WallTime now, Output& out);
};

}  // namespace redeliver::model::redis
