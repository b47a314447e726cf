#pragma once

#include "scenarios/story/system_kind.h"

namespace redeliver::checkout {

const scenarios::SystemKind& kind();

}  // namespace redeliver::checkout
