#pragma once

#include <string>
#include <vector>

#include "tester/campaign/run.h"

/// What reports say about a difference that may be intended.
namespace redeliver::reports {

/// `Is this intended? emails.attempts is 2 where the baseline has 1 (in 4 trials, such as …)`
std::string question_text(const tester::Question& question);
/// `A wrong yes would hide work that is counted twice.`
std::string risk_text(const tester::Question& question);
/// The lines of an accept file that answer it with yes.
std::vector<std::string> answer_lines(const tester::Question& question);
/// Only applications have the evidence that a review needs.
std::string how_to_answer(bool can_review);

/// What a verdict has taken from the user: `ignored: metrics.*`, `answered: …`
std::vector<std::string> premise_notes(const tester::Summary& summary);

}  // namespace redeliver::reports
