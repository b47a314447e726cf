#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "explore/bugs/bug_bench.h"
#include "explore/bugs/hunters.h"
#include "explore/bugs/planted_bug.h"

namespace redeliver::cli {

struct BenchOptions {
    enum class Format : std::uint8_t { text, json, markdown };

    /// Of `--only`; none is all.
    std::vector<const explore::PlantedBug*> bugs = {};
    /// Of `--strategy`; none is all.
    std::vector<const explore::Hunter*> hunters = {};
    std::uint32_t repeats = 20;
    std::uint64_t trials = 10'000;
    std::uint64_t seed = 1;
    std::uint32_t jobs = 1;
    Format format = Format::text;
    /// Where to write; none writes nothing.
    std::optional<std::string> folder = {};
};

/// Lets strategies hunt planted bugs, and shows how far they are.
explore::BugBench hunt_bugs(const BenchOptions& options, Streams& streams);

/// Writes what was found of them: report.json, report.html, and the smallest case of each bug.
/// `command` hunts them again.
void keep_bugs(const std::filesystem::path& folder, const explore::BugBench& bench,
               std::string_view command);

/// `redeliver bench --bugs`: how soon each strategy finds each planted bug, and whether all of them
/// are found.
ExitCode bench(const BenchOptions& options, Streams& streams);

}  // namespace redeliver::cli
