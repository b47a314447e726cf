#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/search/explore.h"
#include "cli/syntax/syntax.h"

namespace redeliver::cli {

/// A kind of single fault by its name. Throws UsageError naming the option.
scenarios::FaultVariant parse_variant(std::string_view option, std::string_view name);

/// The options of `redeliver explore` as they are typed.
class ExploreArguments {
public:
    explicit ExploreArguments(Syntax command);
    ExploreArguments(const ExploreArguments&) = delete;
    ExploreArguments& operator=(const ExploreArguments&) = delete;

    /// `words` is all that was typed. Throws UsageError.
    ExploreOptions options(const std::vector<std::string>& words) const;

private:
    std::uint32_t faults(ExploreOptions::Strategy strategy) const;
    void refuse_what_does_not_apply(ExploreOptions::Strategy strategy) const;

    std::vector<std::string> stories_;
    std::optional<std::string> strategy_;
    std::optional<std::string> faults_;
    std::optional<std::string> depth_;
    std::optional<std::string> slack_;
    std::vector<std::string> only_;
    std::vector<std::string> without_;
    std::optional<std::string> trials_;
    std::optional<std::string> seconds_;
    std::optional<std::string> seed_;
    std::optional<std::string> jobs_;
    std::optional<std::string> minimum_hits_;
    std::vector<std::string> settings_;
    std::optional<std::string> out_;
    std::optional<std::string> shard_;
    bool by_step_ = false;
    bool json_ = false;
    bool no_hints_ = false;
    bool verbose_ = false;
};

}  // namespace redeliver::cli
