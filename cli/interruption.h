#pragma once

#include "cli/exit_code.h"

namespace redeliver::cli {

/// While one lives, Ctrl-C and SIGTERM ask for an end with the results so far. A second signal ends
/// the process at once, unless it comes within a second: `timeout` sends every signal twice.
/// Signals that the caller ignores stay ignored.
class Interruption {
public:
    enum class Hangup : bool { fatal, handled };

    explicit Interruption(Hangup hangup = Hangup::fatal);
    ~Interruption();
    Interruption(const Interruption&) = delete;
    Interruption& operator=(const Interruption&) = delete;

    /// Whether a signal has come since the process began.
    static bool has_come();
    /// For whoever attends trials: throws scenarios::Interrupted if one has.
    static void check();
    /// 128 and the number of that signal.
    static ExitCode exit_code();
};

}  // namespace redeliver::cli
