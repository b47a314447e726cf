#pragma once

#include <string>
#include <vector>

#include "explore/course/lesson.h"
#include "model/handler_line.h"
#include "reports/trace/trace.h"
#include "scenarios/story/scenario.h"

namespace redeliver::reports {

/// Writes the chat system's `worker`, `gateway` or `relay` as a few lines of pseudocode, which
/// follow the story's settings. A line's path is its key in course.json, without `code.`. The
/// worker is left out if these lines would misstate its design.
std::vector<model::HandlerLine> chat_code(const explore::CourseWords& words,
                                          const std::vector<std::string>& processes,
                                          const scenarios::Scenario& scenario, const Trace& trace);

/// Whether this line belongs to what a chat worker does with a message that keeps failing.
bool is_poison_branch(const model::HandlerLine& line);

}  // namespace redeliver::reports
