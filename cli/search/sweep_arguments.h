#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/search/sweep.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// Declares and validates the command-line options of `redeliver sweep`.
class SweepArguments {
public:
    explicit SweepArguments(Syntax command);
    SweepArguments(const SweepArguments&) = delete;
    SweepArguments& operator=(const SweepArguments&) = delete;

    /// Throws UsageError, and BadInput for values and conditions.
    SweepOptions options() const;

private:
    std::string story_;
    std::vector<std::string> axes_;
    std::vector<std::string> wishes_;
    std::vector<std::string> per_message_;
    bool partitions_ = false;
    std::vector<std::string> left_out_;
    std::optional<std::string> seeds_;
    std::optional<std::string> from_;
    std::optional<std::string> jobs_;
    std::vector<std::string> settings_;
    std::optional<std::string> out_;
    bool csv_ = false;
    bool json_ = false;
};

}  // namespace redeliver::cli
