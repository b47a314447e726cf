#pragma once

#include <string>
#include <vector>

#include "tester/campaign/run.h"

/// The texts with which reports ask the user whether a difference from the baseline is intended.
namespace redeliver::reports {

/// `Is this intended? emails.attempts is 2 where the baseline has 1 (in 4 trials, such as …)`
std::string question_text(const tester::Question& question);
/// Warns what a wrong answer costs: `A wrong yes would hide work that is counted twice.`
std::string risk_text(const tester::Question& question);
/// The lines that the user adds to the --accept file to answer the question with yes.
std::vector<std::string> answer_lines(const tester::Question& question);
std::string how_to_answer();

/// Notes on the user's input that the verdict depends on: `ignored: metrics.*`, `answered: …`
std::vector<std::string> premise_notes(const tester::Summary& summary);

}  // namespace redeliver::reports
