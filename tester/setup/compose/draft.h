#pragma once

#include <string>
#include <vector>

#include "scenarios/json/value.h"
#include "tester/setup/compose/project.h"
#include "tester/setup/compose/saved_values.h"

namespace redeliver::tester::compose {

struct Draft {
    /// A worker file, in which `// CHECK:` marks what the user must check.
    std::string text;
    /// What the application may need and the test cannot offer, such as `NATS (bus)`.
    std::vector<std::string> lacking = {};
    /// The text of the `env_file` that it names, if it needs one.
    std::string variables = {};
};

/// `typed` is a worker file with the version and the options of the command line. Its lists and its
/// `set_up` add to the draft's, and its other values replace them. `values` has the project's
/// copies, and what the typed commands refer to. `env_file` is where the caller will write
/// `Draft::variables`.
Draft draft_of(const Project& project, const scenarios::json::Value& typed, SavedValues values,
               const Path& env_file);

}  // namespace redeliver::tester::compose
