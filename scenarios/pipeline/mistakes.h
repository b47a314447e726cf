#pragma once

#include <string>

#include "scenarios/pipeline/design.h"

/// Slips that a design shows without any trial. They are no errors, so that stored stories open.
namespace redeliver::pipeline {

/// Why no message can come to the handler. Empty if one may.
std::string why_never_triggered(const Design& design, const Handler& handler);
/// Why the step can never find its status or its mark. Empty if it may.
std::string why_never_matched(const Design& design, const Step& step);
/// Adds a warning for each dead-letter queue to which no message can go.
void warn_of_idle_dead_letter_queues(Design& design);
/// Adds a warning for each race on a keyed row that the model of the broker cannot show.
void warn_of_hidden_races(Design& design);

}  // namespace redeliver::pipeline
