#pragma once

#include <string>
#include <vector>

#include "tester/compose/document.h"

namespace redeliver::tester::compose {

/// Reads compose files, and merges each into those before it. In the result, a service's `build`,
/// `depends_on`, `environment` and `networks` are mappings, and its `env_file` is a list. An
/// `extends` within a file is resolved. Throws scenarios::BadInput.
Node read_merged(const std::vector<std::string>& files);

}  // namespace redeliver::tester::compose
