#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "explore/explain/explained_case.h"
#include "reports/text/look.h"
#include "reports/trial/trial_report.h"

namespace redeliver::reports {

using explore::ExplainedCase;

/// The trial of the shrunk case.
Trial trial_of(const ExplainedCase& explained);

/// Commands that show again what an explanation says, of a case with a file.
std::string replay_command(const ExplainedCase& explained);
std::string replay_without(const ExplainedCase& explained, std::size_t fault);
std::string replay_without_schedule(const ExplainedCase& explained);
std::string replay_with(const ExplainedCase& explained, const scenarios::Variation& variation);

/// Of a last chance that there was.
std::string replay_chance(const ExplainedCase& explained);

/// How many faults and messages fewer it has than the case it was made from, `5 -> 1 fault, 3 -> 1
/// message`; empty when it has as many.
std::string shrunk_from(const ExplainedCase& explained, const Look& look);

/// How small the case became, by how many trials, and whether shrinking has finished.
std::string smallness(const ExplainedCase& explained);

/// What `explain` prints: how small the case is, the sentences, each fault needed or not, the
/// nearest variations that pass, if verbose the last chance, and under each line the command
/// that shows it; where there is no file, how to get one instead.
std::string explanation_text(const ExplainedCase& explained, Verbosity verbosity, const Look& look);

/// The same without its heading, moved to the right by `margin` columns; without the commands where
/// there is no file.
std::string explanation_lines(const ExplainedCase& explained, Verbosity verbosity, const Look& look,
                              std::size_t margin);

/// Only the sentences, the faults that are needed, and the best suggestion.
std::string reason_and_fix(const ExplainedCase& explained, const Look& look);

/// `explain --json`, without commands where there is no file; docs/schemas/explanation.schema.json
/// describes it.
std::string explanation_document(const ExplainedCase& explained);

}  // namespace redeliver::reports
