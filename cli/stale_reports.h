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
    /// Construct this before the command writes anything. `words` are the command-line arguments.
    /// They need not be valid, because a mistyped option would leave stale reports behind too.
    explicit StaleReports(const std::vector<std::string>& words);

    /// Removes the old reports that the command has not overwritten. Returns their folder if it
    /// removed any.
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
