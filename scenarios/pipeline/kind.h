#pragma once

#include "scenarios/story/system_kind.h"

namespace redeliver::pipeline {

/// The pipeline that `init pipeline` writes. A story's own design takes its place when it is read.
const scenarios::SystemKind& kind();

}  // namespace redeliver::pipeline
