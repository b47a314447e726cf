#pragma once

#include "cli/io/exit_code.h"

namespace redeliver::cli {

/// While an instance exists, Ctrl-C and SIGTERM ask the command to stop and report its results so
/// far. A second signal kills the process at once, unless it arrives within a second of the first,
/// because `timeout` sends every signal twice. Signals that were ignored at startup stay ignored.
class Interruption {
public:
    enum class Hangup : bool { fatal, handled };

    explicit Interruption(Hangup hangup = Hangup::fatal);
    ~Interruption();
    Interruption(const Interruption&) = delete;
    Interruption& operator=(const Interruption&) = delete;

    /// Whether any instance has caught a signal since the process began.
    static bool has_come();
    /// Throws explore::Interrupted if a signal has arrived. Call it regularly while trials run.
    static void check();
    /// Returns 128 plus the number of the signal that arrived.
    static ExitCode exit_code();
};

}  // namespace redeliver::cli
