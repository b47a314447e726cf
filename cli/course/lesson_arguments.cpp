#include "cli/course/lesson_arguments.h"

#include "cli/io/errors.h"

namespace redeliver::cli {

LessonArguments::LessonArguments(Syntax lesson, Syntax course) {
    const char* const own = "a folder of lesson files, in place of the built-in lessons";
    lesson.option("lesson", "NAME|FILE", lesson_.lesson,
                  "the lesson to run (default: list the lessons)");
    const Option own_lessons = lesson.option("--lessons", "DIR", lesson_.lessons, own);
    const Option exercise = lesson.option("--exercise", "DIR", lesson_.exercise,
                                          "write the lesson's exercise into this folder");
    exercise.excludes(own_lessons);
    lesson
        .option("--language", "NAME", lesson_.language,
                "for an exercise with code: python (default) or node")
        .needs(exercise);
    lesson.teach(R"(A lesson has four parts: predict, watch, break it and prove it. In a terminal,
Enter shows the next part.

Examples:
  redeliver lesson
  redeliver lesson ack-first
  redeliver lesson ack-first --exercise ada
  redeliver lesson lab --exercise ada --language node)");

    const Option out = course.option("--out", "DIR", course_.folder, "the folder for the site");
    const Option lessons = course.option("--lessons", "DIR", course_.lessons, own);
    course
        .option("--playground", "FILE", course_.playground,
                "for a source build: the page that ./dev playground has written")
        .needs(out);
    course
        .option("--copy-lessons", "DIR", course_.copy,
                "write the built-in lesson files, to edit or translate them")
        .excludes(out)
        .excludes(lessons);
    course.teach(R"(The site needs no server and no network. Open DIR/index.html in a browser.
If its trials contradict a lesson, nothing is written and the exit code is 1.

Examples:
  redeliver course --out course
  redeliver course --copy-lessons mine
  redeliver course --lessons mine --out course)");
}

LessonOptions LessonArguments::lesson_options() const {
    if (lesson_.exercise && !lesson_.lesson)
        throw UsageError(
            "--exercise: a name is required, as in: redeliver lesson lab --exercise DIR");
    return lesson_;
}

CourseOptions LessonArguments::course_options() const {
    if (course_.copy.value_or(course_.folder.value_or("")).empty())
        throw UsageError("course: a folder is required, as in: redeliver course --out course");
    return course_;
}

}  // namespace redeliver::cli
