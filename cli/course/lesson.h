#pragma once

#include <optional>
#include <string>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"

namespace redeliver::cli {

struct LessonOptions {
    /// The name or file of the lesson to run. If unset, the command lists the lessons.
    std::optional<std::string> lesson;
    /// A folder of lesson files, in place of the built-in ones.
    std::optional<std::string> lessons;
    /// Where to write the lesson's exercise, in place of running the lesson.
    std::optional<std::string> exercise;
    std::optional<std::string> language;
};

struct CourseOptions {
    std::optional<std::string> folder;
    std::optional<std::string> lessons;
    /// Where to write the built-in lesson files, instead of building the course's website.
    std::optional<std::string> copy;
    /// The playground page that `./dev playground` built. It replaces the page embedded in a
    /// packaged build.
    std::optional<std::string> playground;
};

/// `redeliver lesson` and `redeliver course`. Both exit with 1 if the trials contradict a lesson.
ExitCode lesson(const LessonOptions& options, Streams& streams);
ExitCode course(const CourseOptions& options, Streams& streams);

}  // namespace redeliver::cli
