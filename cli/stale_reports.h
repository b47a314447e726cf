#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace redeliver::cli {

/// The reports that a command is about to replace. If the command ends without a verdict, CI would
/// publish them as its result.
class StaleReports {
public:
    /// Construct it before the command writes anything. `words` is all that was typed after the
    /// program's name. They need not be valid, because a mistyped option is a failed start too.
    explicit StaleReports(const std::vector<std::string>& words);

    /// Removes those that the command has not replaced. Returns their folder if it removed any.
    std::optional<std::filesystem::path> remove() const;

private:
    struct Report {
        std::filesystem::path path;
        std::filesystem::file_time_type written;
    };

    std::filesystem::path folder_;
    std::vector<Report> reports_;
};

}  // namespace redeliver::cli
