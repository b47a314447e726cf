#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/course/course_pages.h"

namespace redeliver::cli {

/// The lessons in a folder, in the order of their file names, or else the built-in ones. Throws
/// UsageError and BadInput.
reports::Course read_course(const std::optional<std::string>& folder);
/// Reads one lesson file as a course. The course's shared texts come from the course.json in the
/// same folder, if there is one.
reports::Course read_single_lesson(const std::string& file);

/// Returns the command-line argument for a story of this lesson. The path of a story file is
/// resolved relative to the lesson file.
std::string story_argument(const explore::Lesson& lesson, const std::string& story);

/// Writes the built-in lesson files into `folder`, and returns their paths. Throws UsageError if
/// one of them exists already.
std::vector<std::string> copy_built_in_lessons(const std::string& folder);

}  // namespace redeliver::cli
