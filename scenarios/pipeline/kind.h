#pragma once

#include "scenarios/story/system_kind.h"

namespace redeliver::pipeline {

/// The system kind `pipeline`, with the example design that `init pipeline` writes. Reading a story
/// replaces it with a kind for the story's own design.
const scenarios::SystemKind& kind();

}  // namespace redeliver::pipeline
