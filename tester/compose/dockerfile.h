#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/compose/files.h"
#include "tester/compose/text.h"
#include "tester/compose/variables.h"

namespace redeliver::tester::compose {

/// A file or folder that a volume or COPY puts into a container.
struct Mount {
    Path local;
    Path inside;
};

struct Build {
    Path context;
    Path dockerfile;
    std::string target = {};  ///< Empty for the last stage.
    Values arguments = {};
};

/// What a stage of a Dockerfile says about its process, with what it inherits from earlier stages.
struct Stage {
    std::string base_image;
    std::vector<Text> entrypoint = {};
    std::vector<Text> command = {};
    Values environment = {};
    /// The variables of ENV that use a build argument of the compose file, which may be secret.
    std::set<std::string> from_arguments = {};
    Path workdir = "/";
    std::vector<Mount> mounts = {};
    std::vector<std::string> exposed = {};
};

/// Skips the instructions that it does not need. Throws scenarios::BadInput.
Stage read_dockerfile(const Build& build);

}  // namespace redeliver::tester::compose
