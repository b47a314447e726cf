#pragma once

#include "scenarios/story/system_kind.h"

namespace redeliver::streams {

const scenarios::SystemKind& kind();

}  // namespace redeliver::streams
