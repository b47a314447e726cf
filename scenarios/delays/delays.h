#pragma once

#include "scenarios/story/system_kind.h"

namespace redeliver::delays {

const scenarios::SystemKind& kind();

}  // namespace redeliver::delays
