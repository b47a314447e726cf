#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/course/course_pages.h"

namespace redeliver::cli {

/// The lessons in a folder, in the order of their file names, or else the built-in ones. Throws
/// UsageError and BadInput.
reports::Course read_course(const std::optional<std::string>& folder);
/// One lesson file, with the words of the course.json beside it.
reports::Course read_single_lesson(const std::string& file);

/// How a command names a story of this lesson. A story file is relative to the lesson file.
std::string story_argument(const explore::Lesson& lesson, const std::string& story);

/// Returns the files. It refuses to replace any.
std::vector<std::string> copy_built_in_lessons(const std::string& folder);

}  // namespace redeliver::cli
