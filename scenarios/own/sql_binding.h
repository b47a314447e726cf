#pragma once

#include <optional>

#include "scenarios/own/sql.h"

namespace redeliver::own {

/// Moves what needs no expression from `clauses` into the statement, where the model is faster and
/// can use indexes. Fills in the form's bindings, outputs and clauses.
void simplify(model::database::Statement& statement, model::database::Clauses clauses,
              const std::optional<model::database::Expression>& limit, const Tables& tables,
              QueryForm& form);

}  // namespace redeliver::own
