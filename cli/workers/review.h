#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "cli/syntax/syntax.h"

namespace redeliver::tester {
struct Setup;
}

namespace redeliver::cli {

struct ReviewOptions {
    /// The output folder of `redeliver test`, or the file in it that stores the trials.
    std::optional<std::string> source = {};
    std::vector<std::string> ignored = {};
    std::optional<std::string> accepted = {};
    std::optional<std::string> out = {};
    bool is_json = false;
    bool is_verbose = false;
    bool lists_rules = false;
};

/// Declares the options of `redeliver review`. Parsing the command line then fills `options`.
void add_review_syntax(Syntax command, ReviewOptions& options);

/// `redeliver review`: evaluates the evidence (the stored trials) of `redeliver test` again,
/// without starting any worker.
ExitCode review(const ReviewOptions& typed, Streams& streams);

}  // namespace redeliver::cli
