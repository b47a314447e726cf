#pragma once

#include <vector>

#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// Other steps for each handler: with an idempotency key, with a row in the inbox, or with one step
/// moved. Some of them may be invalid, and none has been tried.
std::vector<scenarios::Redesign> redesigns_of(const Design& design);

}  // namespace redeliver::pipeline
