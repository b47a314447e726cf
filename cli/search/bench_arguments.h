#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/search/bench.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// The options of `redeliver bench` as they are typed.
class BenchArguments {
public:
    explicit BenchArguments(Syntax command);
    BenchArguments(const BenchArguments&) = delete;
    BenchArguments& operator=(const BenchArguments&) = delete;

    /// Throws UsageError.
    BenchOptions options() const;

private:
    bool bugs_ = false;
    std::vector<std::string> only_;
    std::vector<std::string> strategies_;
    std::optional<std::string> repeats_;
    std::optional<std::string> trials_;
    std::optional<std::string> seed_;
    std::optional<std::string> jobs_;
    std::optional<std::string> out_;
    bool json_ = false;
    bool markdown_ = false;
};

}  // namespace redeliver::cli
