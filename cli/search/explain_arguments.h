#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/search/explain.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// The options of `redeliver explain` as they are typed.
class ExplainArguments {
public:
    explicit ExplainArguments(Syntax command);
    ExplainArguments(const ExplainArguments&) = delete;
    ExplainArguments& operator=(const ExplainArguments&) = delete;

    /// Throws UsageError.
    ExplainOptions options() const;

private:
    std::string what_;
    std::vector<std::string> settings_;
    std::optional<std::string> seed_;
    std::optional<std::string> promise_;
    std::optional<std::string> trials_;
    std::optional<std::string> seconds_;
    std::optional<std::string> out_;
    bool json_ = false;
    bool no_hints_ = false;
    bool verbose_ = false;
};

}  // namespace redeliver::cli
