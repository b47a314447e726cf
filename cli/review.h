#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/exit_code.h"
#include "cli/run.h"
#include "cli/syntax.h"

namespace redeliver::tester {
struct Setup;
}

namespace redeliver::cli {

struct ReviewOptions {
    /// The folder of a run, or its file of evidence.
    std::optional<std::string> source = {};
    std::vector<std::string> ignored = {};
    std::optional<std::string> accepted = {};
    std::optional<std::string> out = {};
    bool is_json = false;
    bool is_verbose = false;
    bool lists_rules = false;
    bool lists_causes = false;
};

/// The parser fills `options`.
void add_review_syntax(Syntax command, ReviewOptions& options);

/// `redeliver review`: judges the stored evidence of a run again, and starts nothing.
ExitCode review(const ReviewOptions& options, Streams& streams);

/// A case needs the real commands to be replayed. The cases that the run has written have them.
void restore_commands(tester::Setup& setup, const std::filesystem::path& folder);

}  // namespace redeliver::cli
