#pragma once

#include "scenarios/story/scenario.h"

namespace redeliver::explore {

// Nearly every function of this layer takes a story, a plan or a part of them.
using namespace scenarios;

}  // namespace redeliver::explore
