#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/exit_code.h"
#include "cli/format.h"
#include "cli/run.h"
#include "explore/processes/case.h"
#include "explore/processes/fault.h"
#include "explore/processes/known.h"

namespace redeliver::cli {

inline constexpr std::uint32_t most_faults_at_a_time = 2;
inline constexpr std::uint32_t most_random = 1'000'000;
inline constexpr std::uint32_t most_findings = 100;
inline constexpr std::uint32_t most_test_jobs = 64;

struct TestOptions {
    /// The program of a worker and its arguments.
    std::vector<std::string> command;
    processes::Setup setup;
    /// The kinds of fault that --only, --with and --without name.
    std::vector<processes::Fault> only;
    std::vector<processes::Fault> with;
    std::vector<processes::Fault> without;
    /// A file that is older than some kinds of fault, and so leaves them out. It says why.
    std::string old_file;
    /// How many trials run side by side. Without it, redeliver decides.
    std::optional<std::uint32_t> jobs;
    /// Whether faults are also injected at start-up.
    bool has_starts = false;
    /// How many strike at a time, where all are tried: 1, or 2 for every pair too.
    std::uint32_t faults_at_a_time = 1;
    /// How many trials are drawn besides, with up to three faults each, and by which seed.
    std::uint32_t random = 0;
    std::uint64_t seed = 1;
    /// Begin nothing new after so many.
    std::optional<std::uint64_t> seconds;
    std::uint32_t enough_findings = 0;  ///< 0: everything is tried.
    /// The --accept file. If it exists, `known` has its lines.
    std::optional<std::string> accepted;
    processes::KnownBreaches known = {};
    /// One trial that somebody has written down, instead of all.
    std::optional<processes::Case> replayed;
    std::string folder = "out";
    Format format = Format::text;
};

/// `redeliver test`: worker processes that somebody else wrote, under every single fault.
ExitCode test(const TestOptions& options, Streams& streams);

}  // namespace redeliver::cli
