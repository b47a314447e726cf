#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "tester/history/ending.h"
#include "tester/history/record.h"

/// Places such as metrics, a request log or a table of job runs. Nobody repairs a lost or repeated
/// write there, so one answer allows any difference. Only the user can give it.
namespace redeliver::tester {

class Reference;

/// For each place, the answer that would cover it. Its `table` may be a pattern, and it has no
/// `seen`.
using BestEffort = std::map<std::string, Assumption>;

/// A queue or an outbox never is.
bool is_named_like_bookkeeping(const std::string& place);

/// The yes that covers this place. Its subject is a pattern, as in --ignore.
std::optional<Assumption> best_effort_answer(const UserAnswers& answers, const std::string& place);
bool denies_best_effort(const UserAnswers& answers, const std::string& place);
/// The yes, or else the answer to ask for, if the name suggests it and no answer denies it.
std::optional<Assumption> best_effort_question(const UserAnswers& answers,
                                               const std::string& place);

/// Those that the user has answered, and those worth a question. A question needs a place that
/// holds only a by-product of other work, and that no step reads.
BestEffort best_effort_places(const Reference& reference, const Record& baseline,
                              const Record& trial, const UserAnswers& answers);

/// The one place in which an ending differs, or in which a failed request has left anything.
std::optional<std::string> only_differing_place(const Ending& ending);

}  // namespace redeliver::tester
