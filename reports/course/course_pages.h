#pragma once

#include <span>
#include <string>
#include <vector>

#include "explore/course/lesson_trials.h"
#include "reports/text/json_text.h"
#include "reports/trace/trace.h"

namespace redeliver::scenarios {
/// The files of reports/course/page/.
std::span<const EmbeddedFile> embedded_course_page();
}  // namespace redeliver::scenarios

namespace redeliver::reports {

struct Course {
    explore::CourseWords words;
    std::vector<explore::Lesson> lessons;
    /// Whether playground.html lies beside the pages.
    bool has_playground = false;
};

/// Only the steps and the parts of the header that the picture draws, with their meanings.
Trace pictured(Trace trace);

/// The command that tries every single fault on the lesson's right form. `story` is its argument.
std::string proof_command(const explore::Lesson& lesson, const std::string& story);

std::string course_index(const Course& course);
/// `traces` has one for each trial, as `pictured` returns it.
std::string lesson_page(const Course& course, const explore::Lesson& lesson,
                        const explore::LessonTrials& trials, const std::vector<Trace>& traces,
                        const std::string& command);
/// course.js and course.css, which all pages share.
std::string course_script();
std::string course_style();

}  // namespace redeliver::reports
