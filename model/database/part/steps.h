#pragma once

#include <cstdint>

#include "model/actor_steps.h"

/// The steps that PostgreSQL records in a trial. A step's actor is the client that caused it.
namespace redeliver::model {

/// A transaction was rolled back, whether or not it had changed anything. The step is about the
/// same message as the client's last request, if that is known.
struct RolledBack {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 8;
    std::uint32_t reason;  ///< model::database::RolledBack::Reason
};

/// A statement failed with an error. The step is about the same message as the client's request.
struct StatementFailed {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 28;
    std::uint32_t state;  ///< model::database::SqlState
};

}  // namespace redeliver::model
