#pragma once

#include <string>

#include "reports/tester/finding_words.h"
#include "reports/text/look.h"

namespace redeliver::reports {

/// A finding for the terminal. Unless `is_verbose`, it has at most 12 lines, and the page has the
/// rest.
std::string finding_lines(const Bug& bug, bool is_verbose, const Look& look);

}  // namespace redeliver::reports
