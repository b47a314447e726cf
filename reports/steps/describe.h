#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "explore/trial/trial_result.h"
#include "reports/text/look.h"
#include "sim/step.h"

namespace redeliver::reports {

using model::Interest;
using model::Line;

/// Says what happened, in the words of the protocol. Throws HarnessError for a number that is no
/// kind of step. With an ellipsis, ids of entries are cut to their last digits: `…622-0`.
Line describe(const scenarios::Recording& recording, const sim::Step& step,
              std::string_view ellipsis = {});

/// How much a step explains of what went wrong later; 0 is nothing.
std::uint32_t weight_of(const scenarios::Recording& recording, const sim::Step& step);

/// Whether a timeline shows the step unless told to show all.
bool is_shown(const scenarios::Recording& recording, const sim::Step& step);

/// The recorded step of this number; nullptr for `no_step` and for steps that were not kept.
const sim::Step* find_step(const scenarios::Recording& recording, sim::StepNumber number);

/// The detail of a line with its `->` as the reader's terminal can show it.
std::string with_arrows(std::string detail, Charset charset);

/// Whether a node polled: the operation is about no run.
bool is_poll(const sim::Step& step);

}  // namespace redeliver::reports
