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

/// The `replay` commands that reproduce the findings of an explanation. `explained.file` must be
/// set.
std::string replay_command(const ExplainedCase& explained);
std::string replay_without(const ExplainedCase& explained, std::size_t fault);
std::string replay_without_schedule(const ExplainedCase& explained);
std::string replay_with(const ExplainedCase& explained, const explore::Variation& variation);

/// The command that replays the last chance: the last step after which some continuation of the
/// trial still keeps the promise. Only valid if one was found.
std::string replay_chance(const ExplainedCase& explained);

/// How much shrinking removed, such as `5 -> 1 fault, 3 -> 1 message`. Empty if it removed no fault
/// and no message.
std::string shrunk_from(const ExplainedCase& explained, const Look& look);

/// Says how small the case became, how many trials that took, and whether shrinking finished.
std::string smallness(const ExplainedCase& explained);

/// The output of `explain`: the size of the case, the steps to the violation, whether each fault is
/// needed, the suggested changes, and, if verbose, the last chance to keep the promise. Findings
/// come with the commands that reproduce them. If the case has no file, the text says how to get
/// one.
std::string explanation_text(const ExplainedCase& explained, Verbosity verbosity, const Look& look);

/// Like explanation_text, but without the heading and indented by `margin` columns. Commands are
/// omitted if the case has no file.
std::string explanation_lines(const ExplainedCase& explained, Verbosity verbosity, const Look& look,
                              std::size_t margin);

/// A short explanation: the steps to the violation, the needed faults, and the best suggestion.
std::string reason_and_fix(const ExplainedCase& explained, const Look& look);

/// The output of `explain --json`, as described by docs/schemas/explanation.schema.json. Commands
/// are omitted if the case has no file.
std::string explanation_document(const ExplainedCase& explained);

}  // namespace redeliver::reports
