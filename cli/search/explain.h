#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/format.h"
#include "cli/io/streams.h"
#include "explore/explain/explain.h"
#include "reports/trial/trial_report.h"

namespace redeliver::cli {

struct ExplainOptions {
    /// A story, the file of one, or a case.
    std::string what;
    /// Of a story; none is its first seed in which something breaks. A case holds its own.
    std::optional<std::uint64_t> seed;
    /// Which one, where several break.
    std::optional<std::string> promise;
    std::vector<std::string> settings;
    /// Budgets of shrinking and of trying variations, each.
    explore::Patience patience;
    explore::Hints hints = explore::Hints::given;
    Format format = Format::text;
    reports::Verbosity verbosity = reports::Verbosity::normal;
    /// Where the shrunk case goes. Without it, no command can show that case again.
    std::optional<std::string> file;
};

/// `redeliver explain`: makes the case small, writes it where asked to, and says why it breaks its
/// promise. A story without faults is explored if its seeds break nothing.
///
/// As expected when the story expects the promise to break, or nothing of it; not as expected when
/// it was to hold; inconclusive when nothing broke or a budget ended first.
ExitCode explain(const ExplainOptions& options, Streams& streams);

}  // namespace redeliver::cli
