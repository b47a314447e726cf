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
#include "explore/search/search_options.h"

namespace redeliver::cli {

struct ExploreOptions : explore::SearchOptions {
    std::vector<std::string> stories;  ///< At least one name, file or folder.
    /// Prints the table of crash points in place of a search.
    bool is_by_step = false;
    std::vector<std::string> settings;
    Format format = Format::text;
    bool is_verbose = false;
    explore::Hints hints = explore::Hints::given;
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
