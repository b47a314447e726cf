#pragma once

#include <string_view>

#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/section.h"

namespace redeliver::pipeline {

/// Reads the members of a story's `system`, apart from `kind`. Throws BadInput.
Design read_design(json::Reader& system);

/// Reads `steps`, `on_error`, `on_no_answer`, `give_up_after` and `on_give_up` of a handler whose
/// trigger is known. It adds the inbox table to the design if a step uses it.
void read_steps(Section& in, Design& design, Handler& handler);

/// Makes each `unmark` use the same Redis key as its `mark`: per message or per session. Call it
/// after all handlers are read.
void match_marks(Section& in, Design& design);

/// Returns the index of the named table. The inbox table is added to the design on first use.
std::size_t table_named(Section& in, std::string_view key, const std::string& name, Design& design);

/// Returns the index of the named queue. A dead-letter queue moves from Design::unused_queues to
/// Design::queues on first use.
std::size_t queue_named(Section& in, std::string_view key, const std::string& name, Design& design);

/// Reads `promises`, once the rest of the design is complete.
void read_promises(Section& in, Design& design);

/// Expands the short form of a step: `"insert orders"` becomes `{"insert": "orders"}`. A value that
/// is not a string is returned unchanged.
json::Value as_object(const json::Value& step);

}  // namespace redeliver::pipeline
