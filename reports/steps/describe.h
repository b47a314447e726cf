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

/// Describes a step in the terms of its protocol. Throws HarnessError if the step's kind is
/// unknown. If `ellipsis` is given, entry ids are shortened to their last digits: `…622-0`.
Line describe(const scenarios::Recording& recording, const sim::Step& step,
              std::string_view ellipsis = {});

/// How important the step is for explaining a later violation. 0 means not at all.
std::uint32_t weight_of(const scenarios::Recording& recording, const sim::Step& step);

/// Whether a timeline shows the step by default.
bool is_shown(const scenarios::Recording& recording, const sim::Step& step);

/// The recorded step of this number; nullptr for `no_step` and for steps that were not kept.
const sim::Step* find_step(const scenarios::Recording& recording, sim::StepNumber number);

/// Replaces each `->` in `detail` with the arrow of the terminal's character set.
std::string with_arrows(std::string detail, Charset charset);

/// Whether the step is about no particular message, such as a periodic read of a queue or table.
bool is_poll(const sim::Step& step);

}  // namespace redeliver::reports
