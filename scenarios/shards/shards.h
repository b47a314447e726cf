#pragma once

#include "scenarios/story/system_kind.h"

namespace redeliver::shards {

const scenarios::SystemKind& kind();

}  // namespace redeliver::shards
