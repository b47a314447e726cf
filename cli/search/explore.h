#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/format.h"
#include "cli/io/streams.h"
#include "cli/results/merge.h"
#include "explore/explain/explain.h"
#include "explore/search/priority.h"
#include "explore/search/variants.h"

namespace redeliver::cli {

struct ExploreOptions {
    enum class Strategy : std::uint8_t { random, swarm, enumerate, priority, mutate, exhaustive };

    std::vector<std::string> stories;  ///< At least one name, file or folder.
    Strategy strategy = Strategy::enumerate;
    /// Prints the table of crash points in place of a search.
    bool is_by_step = false;
    /// None is what the strategy does by itself.
    std::optional<std::uint32_t> faults;
    /// Of strategies that choose faults; none is those that it takes by itself.
    std::vector<scenarios::FaultVariant> variants;
    /// Taken out of those.
    std::vector<scenarios::FaultVariant> left_out;
    /// Of `priority`.
    std::uint32_t depth = 3;
    /// Of strategies that change schedules; none is what the strategy does by itself.
    std::optional<scenarios::Duration> slack;
    std::optional<std::uint64_t> trials;
    std::optional<std::uint64_t> seconds;
    /// The first one, or that of the workload.
    std::uint64_t seed = 1;
    std::uint32_t jobs = 1;
    /// Effective hits that every kind of fault has to have at every phase that it is drawn at.
    std::uint64_t minimum_hits = 0;
    std::vector<std::string> settings;
    Format format = Format::text;
    bool is_verbose = false;
    scenarios::Hints hints = scenarios::Hints::given;
    /// Where to write the reports and the cases.
    std::optional<std::string> folder;
    /// Runs only this shard, into a journal in `folder`.
    std::optional<JournalHeader> shard = {};
    /// Takes the trials from the journals of all shards, and runs none.
    const Merge* merge = nullptr;
};

/// `random`, …, as `--strategy` says it.
std::string_view text(ExploreOptions::Strategy strategy);

/// `redeliver explore`: one strategy against each story, until it has no more or the budget ends.
ExitCode explore(const ExploreOptions& options, Streams& streams);

}  // namespace redeliver::cli
