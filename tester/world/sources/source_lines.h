#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tester/evidence/record.h"

/// Finds the user's own line behind each step, from the stacks of a trial.
namespace redeliver::tester {

struct SourceLine {
    /// Relative to the project's folder if it lies within. Empty if a library sends the step.
    std::string file = {};
    std::uint32_t line = 0;
    /// The statement that begins there, on one line.
    std::string code = {};
    /// The library whose code sends the step by itself. `line` and `code` are then from its file,
    /// such as `rq/worker.py`.
    std::string library = {};
    std::string library_file = {};
    friend bool operator==(const SourceLine&, const SourceLine&) = default;
};

struct Sources {
    /// A step whose origin is not sure has no entry.
    std::map<Step, SourceLine> lines = {};
    /// The job libraries that each service uses, of those that redeliver knows. A service without
    /// any stack has no entry.
    std::map<std::string, std::set<std::string>> libraries = {};
    /// The fault of the trial that they are from. One step may have another line after an error.
    std::optional<PlannedFault> error = {};
};

Sources sources_of(const Record& record, const std::filesystem::path& project);

}  // namespace redeliver::tester
