#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "explore/course/lesson_trials.h"
#include "reports/course/code_lines.h"

namespace redeliver::scenarios {
/// The files of reports/course/page/.
std::span<const EmbeddedFile> embedded_course_page();
}  // namespace redeliver::scenarios

namespace redeliver::reports {

/// A script that the student repairs at the end of the route.
struct CourseExercise {
    std::string name;
    std::string title;
    std::uint32_t minutes = 0;
    std::vector<std::string> task;
    std::string script;
    /// These hand the exercise out, prove an answer, and grade it.
    std::vector<std::string> commands;

    /// No lesson's name has a dot.
    std::string file() const { return name + ".exercise.html"; }
};

struct Course {
    explore::CourseWords words;
    std::vector<explore::Lesson> lessons;
    std::vector<explore::Lesson> challenges = {};
    std::vector<CourseExercise> exercises = {};
    /// Whether playground.html lies beside the pages.
    bool has_playground = false;
};

/// A page, with the number of trials that it can show.
struct LessonPage {
    std::string html;
    std::size_t trials = 0;
    /// False for a challenge whose promise none of the recorded kills breaks.
    bool can_be_won = true;
};

/// The `explore` command that tries single faults on the lesson's fixed design. `story` is its
/// argument.
std::string proof_command(const explore::Lesson& lesson, const std::string& story);

std::string course_index(const Course& course);
std::string exercise_page(const Course& course, const CourseExercise& exercise);
/// The page of a lesson or a challenge. `command` is the one that repeats the lesson's proof.
LessonPage lesson_page(const Course& course, const explore::Lesson& lesson,
                       const explore::LessonTrials& trials, const PredictedCode& code,
                       const std::string& command);
/// course.js and course.css, which all pages share.
std::string course_script();
std::string course_style();

}  // namespace redeliver::reports
