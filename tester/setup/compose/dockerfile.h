#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tester/setup/compose/files.h"
#include "tester/setup/compose/text.h"
#include "tester/setup/compose/variables.h"

namespace redeliver::tester::compose {

/// A file or folder that a volume or COPY puts into a container.
struct Mount {
    Path local;
    Path inside;
};

/// Where a path of the container is on this machine. Later mounts hide earlier ones. If no mount
/// has the file, this is where it would be, and nothing if that is in the image.
std::optional<Path> mounted_path(const std::vector<Mount>& mounts, const Path& inside);

struct Build {
    Path context;
    Path dockerfile;
    std::string target = {};  ///< Empty for the last stage.
    Values arguments = {};
    /// If set, `dockerfile` is the compose file that has this text.
    std::optional<std::string> inline_text = {};
};

/// What a stage of a Dockerfile says about its process, with what it inherits from earlier stages.
struct Stage {
    std::string base_image;
    std::vector<Text> entrypoint = {};
    std::vector<Text> command = {};
    Values environment = {};
    Path workdir = "/";
    std::vector<Mount> mounts = {};
    std::vector<std::string> exposed = {};
    /// What runs the shell form of a command.
    std::vector<Text> shell = {Text("sh"), Text("-c")};
    Values arguments = {};
    /// The lines that may matter and were not read, such as `STOPSIGNAL in line 7`.
    std::vector<std::string> unused = {};
};

/// Throws scenarios::BadInput.
Stage read_dockerfile(const Build& build);

}  // namespace redeliver::tester::compose
