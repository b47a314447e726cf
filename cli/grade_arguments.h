#pragma once

#include "cli/grade.h"
#include "cli/syntax.h"

namespace redeliver::cli {

/// The options of `redeliver grade`, as they are typed.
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
