#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "cli/workers/test.h"

namespace redeliver::cli {

struct InitOptions {
    /// The file to write. The story is named after it.
    std::string file = "mine.json";
    std::string system = {};  ///< If empty, the program's first system is used.
};

/// `redeliver init`: writes a starter story. Refuses to overwrite an existing file.
ExitCode init(const InitOptions& options, Streams& streams);

struct InitWorkerOptions {
    std::string file = "worker.json";
    /// The options to save in the file.
    TestOptions test;
    /// The text of the file, if it was drafted from a compose file.
    std::optional<std::string> draft = {};
    /// The env file that `draft` refers to, and its text. The text is empty if it needs none.
    std::string variables = {};
    std::string variables_file = {};
    /// Lines to print about the draft.
    std::vector<std::string> notes = {};
};

/// Where to save the values of a worker file's variables: `.env.redeliver/shop.env` for
/// `shop.json`. If that file exists with another text than `variables`, the name gets a number.
std::string variables_file_for(const std::string& worker_file, const std::string& variables);

/// `redeliver init worker`: saves the options of `redeliver test` in a worker file, for use in CI.
/// The values of variables go to an env file that git ignores.
ExitCode init_worker(const InitWorkerOptions& typed, Streams& streams);

}  // namespace redeliver::cli
