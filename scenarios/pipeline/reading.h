#pragma once

#include <string_view>

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// Reads the members of a story's `system`, apart from `kind`. Throws BadInput.
Design read_design(json::Reader& system);

/// Reads `steps`, `on_error` and `on_no_answer` of a handler whose trigger is known. It adds the
/// inbox table to the design if a step uses it.
void read_steps(Section& in, Design& design, Handler& handler);

/// Gives each `unmark` the key of its `mark`, once all handlers are read.
void match_marks(Section& in, Design& design);

/// The index of a table, which is added if it is the inbox.
std::size_t table_named(Section& in, std::string_view key, const std::string& name, Design& design);

/// The index of a queue, which is added if it is a dead-letter queue.
std::size_t queue_named(Section& in, std::string_view key, const std::string& name, Design& design);

/// Reads `promises`, once the rest of the design is complete.
void read_promises(Section& in, Design& design);

/// `"insert orders"` as `{"insert": "orders"}`. Anything but a text stays as it is.
json::Value as_object(const json::Value& step);

}  // namespace redeliver::pipeline
