#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "explore/explain/explain.h"
#include "reports/exports/exports.h"
#include "reports/trace/traced_case.h"

namespace redeliver::cli {

struct ReportOptions {
    /// A story, the file of one, a case, or a trace.
    std::string what;
    /// Of a story; a case holds its own.
    std::optional<std::uint64_t> seed = {};
    std::vector<std::string> settings = {};
    /// Of a story or a case: which steps the trace holds, if that was said.
    std::optional<reports::TraceWindow> window = {};
    std::filesystem::path folder;
    std::vector<const reports::Export*> forms;
    explore::Hints hints = explore::Hints::given;
    reports::WindowSize window_size = reports::WindowSize::fitted;
    /// The budget of each half of an explanation: for the trial, and for the whole story.
    explore::Patience explaining = explore::brief;
};

/// `redeliver report`: a trial as files for browsers and other tools. Of a story or a case it also
/// writes the case and the trace that they are made of.
ExitCode report(const ReportOptions& options, Streams& streams);

}  // namespace redeliver::cli
