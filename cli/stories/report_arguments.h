#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/stories/report.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// The arguments of `redeliver report`, as they are typed.
class ReportArguments {
public:
    explicit ReportArguments(Syntax command);

    /// Throws UsageError.
    ReportOptions options() const;

private:
    std::string what_;
    std::optional<std::string> seed_;
    std::vector<std::string> settings_;
    std::optional<std::string> steps_;
    std::optional<std::string> around_;
    std::optional<std::string> explain_seconds_;
    std::string folder_;
    std::vector<std::string> forms_;
    bool no_hints_ = false;
};

}  // namespace redeliver::cli
