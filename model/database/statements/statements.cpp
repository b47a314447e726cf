#include "model/database/statements/statements.h"

namespace redeliver::model::database {

Statement::Statement(const Statement& other) = default;
// The moves cannot throw: a small_vector either takes over the other's heap buffer, or has inline
// room for its elements.
Statement::Statement(Statement&& other) noexcept = default;  // NOLINT(bugprone-exception-escape)
Statement& Statement::operator=(const Statement& other) = default;
Statement& Statement::operator=(  // NOLINT(bugprone-exception-escape)
    Statement&& other) noexcept = default;
Statement::~Statement() = default;

}  // namespace redeliver::model::database
