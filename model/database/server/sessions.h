#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "model/database/rows/relation.h"
#include "model/database/rows/results.h"
#include "model/database/server/events.h"
#include "model/database/server/session.h"
#include "model/database/statements/scan.h"
#include "model/database/statements/statements.h"
#include "sim/ensure.h"
#include "sim/time.h"

namespace redeliver::model::database {

/// Where a session is kept; used again after it has gone.
using Slot = std::uint32_t;
inline constexpr Slot no_slot = ~Slot{0};

/// A row that a transaction has locked, and perhaps changed.
struct Held {
    TableId table;
    RowId row;
};

struct Transaction {
    /// `single` is a statement outside BEGIN; `aborted` awaits its ROLLBACK and holds nothing more.
    enum class State : std::uint8_t { none, single, open, aborted };
    State state = State::none;
    sim::WallTime began;
    std::vector<Held> held;  ///< In the order in which they were first touched.
};

/// Why a row cannot be written.
struct Violation {
    SqlState state = SqlState::ok;
    std::optional<KeyId> check = {};
};

/// How far a statement with an Extension has come, beyond what Run says.
struct ExtendedRun {
    enum class Stage : std::uint8_t {
        new_row,
        finding_conflict,
        locking,
        inserting,
        updating,
        skipped
    };

    std::vector<std::vector<Value>> subqueries;  ///< The values of those that have ended.
    SqlState error = SqlState::ok;               ///< Scope::error, kept while the statement waits.
    std::vector<Value> row;                      ///< The row that is being written.
    // For an INSERT: which of its rows it is at, and how far that row has come.
    std::size_t next_row = 0;
    Stage stage = Stage::new_row;
    /// For an UPDATE: why the row after the last candidate cannot be written.
    Violation after_last_row;
};

/// The statement that a session executes, as far as it has come.
struct Run {
    enum class Phase : std::uint8_t { fresh, finding_conflicts, entering_keys, next_row };

    Phase phase = Phase::fresh;
    bool waited_in_pass = false;  ///< ON CONFLICT DO NOTHING then looks at all keys again.
    bool overflows = false;       ///< UPDATE, of the row after the last candidate.
    bool is_extended = false;     ///< Whether `extended` belongs to this statement.
    std::uint32_t queue = 0;      ///< Of the row whose turn it awaits.
    RowId row = no_row;           ///< Being inserted or updated.
    std::size_t key = 0;          ///< The next one to be looked at.
    std::size_t next_candidate = 0;
    std::vector<Candidate> candidates;  ///< Once it has looked for rows.
    sim::WallTime began;
    Statement statement;  ///< Kept only once it has had to wait.
    Result result;        ///< Likewise.
    std::unique_ptr<ExtendedRun> extended;

    void restart(sim::WallTime now) {
        sim::ensure(queue == 0, "a new statement stands in no queue");
        phase = Phase::fresh;
        waited_in_pass = false;
        overflows = false;
        is_extended = false;
        row = no_row;
        key = 0;
        next_candidate = 0;
        began = now;
    }
};

/// What a session waits for; see Waited.
struct Wait {
    enum class For : std::uint8_t { nothing, transaction, turn };
    For what = For::nothing;
    bool checked_for_deadlock = false;
    Slot transaction = no_slot;  ///< Whose transaction.
    sim::WallTime since;
};

struct Session {
    /// An orphan's client has gone while a statement of it was waiting.
    enum class Client : std::uint8_t { connected, gone };

    SessionId id{};
    Slot slot = no_slot;
    Client client = Client::connected;
    Transaction transaction;
    Run run;
    Wait wait;
    std::vector<Slot> waiters;     ///< Who waits for the end of its transaction, longest first.
    std::vector<Statement> inbox;  ///< Sent while the last one was still waiting.

    Holder holder() const { return slot + 1; }
    bool is_waiting() const { return wait.what != Wait::For::nothing; }
};

/// All sessions of a server.
class Sessions {
public:
    Sessions();

    Session* find(SessionId id) {
        Session* const recent = recent_of(id);
        return recent != nullptr && recent->id == id ? recent : search(id);
    }
    Session& operator[](Slot slot) { return *slots_[slot]; }
    const Session& operator[](Slot slot) const { return *slots_[slot]; }

    /// Orphans count.
    std::size_t size() const { return size_; }

    Session& open(SessionId id);
    /// Lets the number be used again while the session goes on without a client.
    void orphan(Session& session);
    void close(Session& session);
    void clear();

    /// Connected sessions and orphans, by number.
    std::vector<const Session*> in_order() const;

private:
    using Entry = std::pair<SessionId, Slot>;

    [[gnu::noinline]] Session* search(SessionId id);
    std::vector<Entry>::iterator place_of(SessionId id);
    Session*& recent_of(SessionId id) {
        return recent_[static_cast<std::size_t>(id) % recent_.size()];
    }
    void unlist(const Session& session);

    std::vector<std::unique_ptr<Session>> slots_;  // Closed ones stay, with their memory.
    std::vector<Slot> free_slots_;
    std::vector<Entry> by_id_;
    std::array<Session*, 128> recent_{};  // Of those listed, so that most need no search.
    std::size_t size_ = 0;
};

}  // namespace redeliver::model::database
