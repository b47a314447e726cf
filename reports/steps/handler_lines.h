#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/recording.h"
#include "sim/fault.h"

/// Where in a pipeline's handlers a step or a fault of a trial happens.
namespace redeliver::reports {

/// Null if no handler has to do with the step. A delivery has the first line of its handler.
const model::HandlerLine* line_of(const model::Recording& recording, const sim::Step& step);

struct FaultPlace {
    const model::HandlerLine* line = nullptr;
    std::string_view side;  ///< `before`, `during` or `after`.
    sim::StepNumber fired = sim::no_step;
    std::string label;  ///< `crash`, `failover of postgres`
};

/// Nothing if the fault with this position in the plan has not fired at a handler.
std::optional<FaultPlace> place_of(const model::Recording& recording, const sim::Fault& fault,
                                   std::uint32_t position);

/// Turns `before its DeleteMessage was sent` into `before its 'ack' was sent`.
std::string in_story_words(std::string text, const model::HandlerLine* line);

}  // namespace redeliver::reports
