#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "tester/evidence/ending.h"
#include "tester/evidence/record.h"

/// Finds the places of an application that are best effort, or may be.
namespace redeliver::tester {

class Reference;

/// For each place, the answer that would cover it. Its `table` may be a pattern, and it has no
/// `seen`.
using BestEffort = std::map<std::string, Assumption>;

/// Those that the user has answered, and those worth a question. A question needs a place that
/// holds only a by-product of other work, and that no step reads.
BestEffort best_effort_places(const Reference& reference, const Record& baseline,
                              const Record& trial, const UserAnswers& answers);

/// The one place in which an ending differs, or in which a failed request has left anything.
std::optional<std::string> only_differing_place(const Ending& ending);

}  // namespace redeliver::tester
