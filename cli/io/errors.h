#pragma once

#include <cerrno>
#include <stdexcept>
#include <string>

namespace redeliver::cli {

/// What was typed cannot be done. One line that names the place, what was found and what is
/// allowed, harmless to print. Ends with ExitCode::usage.
class UsageError : public std::runtime_error {
public:
    explicit UsageError(const std::string& message);
};

/// An answer or a file could not be written. One line. Ends with ExitCode::harness, unless
/// the command has confirmed a violation.
class OutputError : public std::runtime_error {
public:
    /// `reason` is an errno.
    OutputError(const std::string& what, int reason);
    explicit OutputError(const std::string& message);

    /// Whether nobody reads any more, as after `| head`: there is nobody to tell, then.
    bool is_unread() const { return reason_ == EPIPE; }
    bool is_disk_full() const { return reason_ == ENOSPC || reason_ == EDQUOT; }

private:
    int reason_ = 0;
};

}  // namespace redeliver::cli
