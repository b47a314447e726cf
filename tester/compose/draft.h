#pragma once

#include <string>
#include <vector>

#include "scenarios/json/value.h"
#include "tester/compose/project.h"

namespace redeliver::tester::compose {

struct Draft {
    /// A worker file, in which `// CHECK:` marks what the user must check.
    std::string text;
    /// What the application may need and the test cannot offer, such as `NATS (bus)`.
    std::vector<std::string> lacking = {};
};

/// `typed` is a worker file with the version and the options of the command line. Its lists and its
/// `set_up` add to the draft's, and its other values replace them.
Draft draft_of(const Project& project, const scenarios::json::Value& typed);

}  // namespace redeliver::tester::compose
