#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"

namespace redeliver::cli {

struct GradeOptions {
    std::vector<std::string> folders = {};
    /// The exercises to grade. If empty, every exercise found in any of the folders is graded.
    std::vector<std::string> exercises = {};
    std::optional<std::string> csv = {};
    std::uint64_t seed = 1;
    std::uint64_t seconds = 60;
};

/// `redeliver lesson NAME --exercise DIR`: writes the task sheet and a starter. It replaces no
/// file.
ExitCode write_exercise(const std::string& name, const std::string& folder,
                        const std::optional<std::string>& language, Streams& streams);

/// `redeliver grade`: one folder for each student. Wrong answers do not change the exit code.
ExitCode grade(const GradeOptions& options, Streams& streams);

}  // namespace redeliver::cli
