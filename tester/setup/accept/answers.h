#pragma once

#include <string>
#include <string_view>

#include "scenarios/json/bad_input.h"
#include "tester/evidence/ending.h"

namespace redeliver::tester {

/// Reads a line of an accept file such as `yes  emails.attempts counts attempts`. Returns false if
/// the line is no answer. Throws scenarios::BadInput.
bool read_answer(std::string_view line, const scenarios::Place& place, UserAnswers& answers);
std::string answer_line(std::string_view claim, bool is_true = true);

}  // namespace redeliver::tester
