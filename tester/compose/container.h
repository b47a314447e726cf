#pragma once

#include "tester/compose/document.h"
#include "tester/compose/project.h"

namespace redeliver::tester::compose {

/// Reads one of the merged `services`, with its Dockerfile and env files. Its paths start at
/// `folder`. Throws scenarios::BadInput.
Container read_container(const Node& service, const Node& services, const Path& folder,
                         Variables& variables);

}  // namespace redeliver::tester::compose
