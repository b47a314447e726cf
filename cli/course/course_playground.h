#pragma once

#include <optional>
#include <string>

#include "reports/course/course_pages.h"

namespace redeliver::cli {

/// Returns the playground's HTML, with the stories of the lessons and exercises added to its menu.
/// The base page is `file`, or else the page embedded in a packaged build. Returns nullopt if there
/// is neither. Throws UsageError if `file` is not a playground page.
std::optional<std::string> playground_page(const std::optional<std::string>& file,
                                           const reports::Course& course);

}  // namespace redeliver::cli
