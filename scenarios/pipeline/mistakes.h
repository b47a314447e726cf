#pragma once

#include <string>

#include "scenarios/pipeline/design.h"

/// Mistakes that can be found in a design without running a trial. They do not count as errors, so
/// that existing stories still load.
namespace redeliver::pipeline {

/// Explains why no message can ever reach the handler. Empty if something writes to the queue or
/// table that it reads. If the handler polls for a status, some step must also set that status.
std::string why_never_triggered(const Design& design, const Handler& handler);
/// Explains why the step can never find the status or mark that it looks for. Empty if it looks for
/// none, or if the design sets it somewhere.
std::string why_never_matched(const Design& design, const Step& step);
/// Adds a warning for each queue whose `dead` queue can get no message, because there is no attempt
/// limit and no step publishes there.
void warn_of_idle_dead_letter_queues(Design& design);
/// Adds a warning for each handler whose races on shared rows or locks the simulated broker cannot
/// reproduce. Only RocketMQ has this limit.
void warn_of_hidden_races(Design& design);

}  // namespace redeliver::pipeline
