#pragma once

#include <cstdint>

#include "model/actor_steps.h"

/// The steps of PostgreSQL. Their actor is the client that caused them.
namespace redeliver::model {

/// A transaction was rolled back, whether or not it had changed anything. Subject: what it was
/// about, if known.
struct RolledBack {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 8;
    std::uint32_t reason;  ///< model::database::RolledBack::Reason
};

/// The database ended a statement with an error. Subject: what the statement was about.
struct StatementFailed {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 28;
    std::uint32_t state;  ///< model::database::SqlState
};

}  // namespace redeliver::model
