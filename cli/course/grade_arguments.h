#pragma once

#include "cli/course/grade.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// Declares and validates the command-line options of `redeliver grade`.
class GradeArguments {
public:
    explicit GradeArguments(Syntax grade);

    /// Throws UsageError.
    GradeOptions options() const;

private:
    GradeOptions options_;
    std::optional<std::string> seed_;
    std::optional<std::string> seconds_;
};

}  // namespace redeliver::cli
