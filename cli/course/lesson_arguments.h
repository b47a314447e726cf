#pragma once

#include "cli/course/lesson.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// Declares and validates the command-line options of `redeliver lesson` and `redeliver course`.
class LessonArguments {
public:
    LessonArguments(Syntax lesson, Syntax course);

    /// Both throw UsageError.
    LessonOptions lesson_options() const;
    CourseOptions course_options() const;

private:
    LessonOptions lesson_;
    CourseOptions course_;
};

}  // namespace redeliver::cli
