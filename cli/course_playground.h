#pragma once

#include <optional>
#include <string>

#include "reports/course/course_pages.h"

namespace redeliver::cli {

/// The playground's page, with the stories of the course's lessons and of the exercises in its
/// menu. It is made from `file`, or else from the page in a packaged program. Nothing if there is
/// neither. Throws UsageError if the file is no playground.
std::optional<std::string> playground_page(const std::optional<std::string>& file,
                                           const reports::Course& course);

}  // namespace redeliver::cli
