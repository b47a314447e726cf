#pragma once

#include <span>

#include "model/step_info.h"

namespace redeliver::scenarios::step_texts {

/// The kinds of step that only the chat system has.
std::span<const model::StepInfo> all();

}  // namespace redeliver::scenarios::step_texts
