#pragma once

#include <optional>
#include <string>

#include "tester/evidence/ending.h"

/// Places such as metrics, a request log or a table of job runs. Nobody repairs a lost or repeated
/// write there, so one answer allows any difference. Only the user can give it.
namespace redeliver::tester {

/// A queue or an outbox never is.
bool is_named_like_bookkeeping(const std::string& place);

/// The yes that covers this place. Its subject is a pattern, as in --ignore.
std::optional<Assumption> best_effort_answer(const UserAnswers& answers, const std::string& place);
bool denies_best_effort(const UserAnswers& answers, const std::string& place);
/// The yes, or else the answer to ask for, if the name suggests it and no answer denies it.
std::optional<Assumption> best_effort_question(const UserAnswers& answers,
                                               const std::string& place);

}  // namespace redeliver::tester
