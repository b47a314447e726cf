#pragma once

#include <array>
#include <string>
#include <vector>

#include "reports/course/course_pages.h"
#include "reports/text/look.h"

namespace redeliver::reports {

/// Returns the four parts of a lesson as text for a terminal: predict, watch, break it and prove
/// it. Each is meant to fit on one screen.
std::array<std::string, 4> lesson_parts(const explore::CourseWords& words,
                                        const explore::Lesson& lesson,
                                        const explore::LessonTrials& trials, const MarkedCode& code,
                                        const std::string& command, const Look& look);

/// The table of `explore --by-step`.
std::string crash_table(const std::string& message,
                        const std::vector<explore::CrashOutcome>& outcomes, const Look& look);

}  // namespace redeliver::reports
