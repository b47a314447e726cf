#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "explore/explain/variation.h"

/// Shows what a repair changes in a story, as a diff does. Each step has a line, and the steps of a
/// branch are indented:
///
///     handlers.worker.steps:
///         insert results
///       - delete payloads
///         ack
///       + delete payloads
namespace redeliver::reports {

struct EditLine {
    enum class Change : std::uint8_t { none, removed, added };
    Change change = Change::none;
    std::string text;  ///< Includes the `+` or `-` and the indentation.
};

std::vector<EditLine> edit_lines(const explore::Variation::Edit& edit);

}  // namespace redeliver::reports
