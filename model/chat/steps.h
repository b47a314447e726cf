#pragma once

#include <cstdint>

#include "model/actor_steps.h"
#include "model/database/part/steps.h"
#include "model/redis/part/steps.h"

/// The kinds of step of the chat system, and those of the parts that it runs on.
///
/// The subject of a step is the run that it is about (`model/subjects.h`), its actor the node that
/// caused it; what happens inside a server on behalf of a client has the client as its actor. Names
/// are interned in the trial's world. Times are microseconds unless the name says otherwise.
namespace redeliver::model {

// ------------------------------------------------------------------ users and gateways

/// A user sent a message to a gateway, for the `attempt`-th time (from 1). Subject: the intention.
struct Submitted {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 0;
    std::uint32_t attempt;
    std::uint32_t session;
    Content content;
    std::uint8_t failures;  ///< Of flaky content: how often the work fails.
    std::uint16_t spare = 0;
};

enum class Answer : std::uint8_t {
    accepted,   ///< a run was made for this attempt
    duplicate,  ///< the run existed already
    rejected    ///< the gateway failed; the user may try again
};

/// A user read a gateway's answer. Subject: the intention.
struct Answered {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 1;
    Subject run;
    std::uint32_t attempt;
    Answer answer;
    std::uint8_t spare[3] = {};
};

/// A user stopped trying. Subject: the intention.
struct GaveUp {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 2;
    std::uint32_t attempts;
};

// ------------------------------------------------------------------ the database

enum class Status : std::uint8_t { none, pending, running, done, failed };

/// The run's row was committed: from now on the system owes it a reply.
struct Accepted {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 3;
    Subject intention;
    std::uint32_t session;
};

/// Gate one held: no second row for an idempotency key. Subject: the id that was to be inserted.
struct SubmissionAbsorbed {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 4;
    Subject existing;
};

/// The run's row was committed with another status.
struct StatusChanged {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 5;
    Status from;
    Status to;
    std::uint16_t spare = 0;
    Name reason;  ///< Of `failed`.
};

/// A reply row was committed. Replies of a session are in the order of these steps.
struct ReplyStored {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 6;
    std::uint32_t seq;
    std::uint32_t session;
};

/// Gate two held: no second reply row for (run, seq).
struct ReplyAbsorbed {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 7;
    std::uint32_t seq;
};

/// A loss of the database undid a committed change of this run.
struct DatabaseForgot {
    using Timeless = void;
    enum class What : std::uint8_t { run, status, reply };
    static constexpr StepKind kind = first_kind + 9;
    What what;
    Status now;  ///< Of the run, after the loss.
    std::uint16_t spare = 0;
};

// ------------------------------------------------------------------ workers and the others

/// A worker compared the delivery count of an entry with its threshold.
struct Judged {
    using Timeless = void;
    enum class As : std::uint32_t { healthy, poison };
    static constexpr StepKind kind = first_kind + 22;
    std::uint32_t delivery_count;
    std::uint32_t threshold;
    As as;
};

/// Where a policy of the scenario made an actor do what it then did: the numbers of policy and
/// value are those of scenarios/story/policies.h.
struct Decided {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 23;
    std::uint16_t policy;
    std::uint16_t value;
};

/// The worker found the run done and left it at that.
struct ShortCircuited {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 24;
    Status status;
    std::uint8_t spare[3] = {};
};

/// A worker found no row for the id it was given.
struct RunUnknown {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 25;
};

/// A worker's conditional write matched nothing: somebody else has been, or is, at it. Subject: the
/// run.
struct KeptOut {
    using Timeless = void;
    enum class By : std::uint8_t {
        mark,    ///< processed_messages has the run already
        status,  ///< the run is not in the state that the change was to start from
        lease,   ///< another worker holds the lease
        fence    ///< the lease has passed on to another worker since this one took it
    };
    static constexpr StepKind kind = first_kind + 26;
    By by;
    std::uint8_t spare[3] = {};
};

/// A worker's lease on a run was committed.
struct LeaseTaken {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 27;
    Name owner;
    std::uint32_t token;
};

inline constexpr StepKind last_kind = StatementFailed::kind;

static_assert(last_kind < Noted::kind && Noted::kind < sim::kind_limit);

}  // namespace redeliver::model
