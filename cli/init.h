#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/exit_code.h"
#include "cli/run.h"
#include "cli/test.h"

namespace redeliver::cli {

struct InitOptions {
    /// Where the story goes; its name becomes that of the story.
    std::string file = "mine.json";
    std::string system = {};  ///< Empty for the first of the program.
};

/// `redeliver init`: a story to begin with, in a file that was not there before.
ExitCode init(const InitOptions& options, Streams& streams);

struct InitWorkerOptions {
    std::string file = "worker.json";
    /// What is to stand in it.
    TestOptions test;
    /// The text of the file, if it was drafted from a compose file.
    std::optional<std::string> draft = {};
    /// The values of its env files, and the file for them. Empty if it needs none.
    std::string variables = {};
    std::string variables_file = {};
    /// Lines to print about the draft.
    std::vector<std::string> notes = {};
};

/// `redeliver init worker`: the command line of `redeliver test` as a file, for CI.
ExitCode init_worker(const InitWorkerOptions& options, Streams& streams);

}  // namespace redeliver::cli
