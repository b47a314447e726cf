#pragma once

#include "cli/io/streams.h"
#include "scenarios/story/scenario.h"

namespace redeliver::cli {

/// Warns on stderr if the story is overloaded, so that the user knows before the trials run.
/// Otherwise warns if the republisher will republish slow messages that are still being processed.
void warn_of_overload(const scenarios::Scenario& story, Streams& streams);

}  // namespace redeliver::cli
