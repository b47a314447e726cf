#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/recording.h"
#include "sim/fault.h"

/// Maps the steps and faults of a trial to lines in a pipeline's handlers.
namespace redeliver::reports {

/// The handler line that a step belongs to, or null. A delivery belongs to its handler's first
/// line.
const model::HandlerLine* line_of(const model::Recording& recording, const sim::Step& step);

struct FaultPlace {
    const model::HandlerLine* line = nullptr;
    std::string_view side;  ///< `before`, `during` or `after`.
    sim::StepNumber fired = sim::no_step;
    std::string label;  ///< `crash`, `failover of postgres`
};

/// The handler line at which the fault fired. `position` is the fault's index in the plan. Returns
/// nothing unless the fault fired in a handler's process, or in a server during a handler's
/// request.
std::optional<FaultPlace> place_of(const model::Recording& recording, const sim::Fault& fault,
                                   std::uint32_t position);

/// Replaces the protocol's name for a request with the story's. For example, `before its
/// DeleteMessage was sent` becomes `before its 'ack' was sent`.
std::string in_story_words(std::string text, const model::HandlerLine* line);

}  // namespace redeliver::reports
