#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/inputs/inputs.h"

namespace redeliver::cli {

/// Records which settings of a story's system were set explicitly, in the story file or with
/// `--set`.
class Written {
public:
    Written(const Selected& story, const std::vector<std::string>& settings);

    /// Whether the setting at `path`, such as `worker.claim`, was set explicitly.
    bool has(std::string_view path) const;

private:
    std::vector<std::string> paths_;
};

}  // namespace redeliver::cli
