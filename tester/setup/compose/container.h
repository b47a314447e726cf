#pragma once

#include "tester/setup/compose/merge.h"
#include "tester/setup/compose/project.h"

namespace redeliver::tester::compose {

/// Reads one of the merged `services`, with its Dockerfile and env files. Throws
/// scenarios::BadInput.
Container read_container(const Node& service, Merged& merged);

}  // namespace redeliver::tester::compose
