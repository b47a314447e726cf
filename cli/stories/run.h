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

namespace redeliver::cli {

struct RunOptions {
    enum class Talk : std::uint8_t {
        normal,
        verbose,   ///< `--verbose`: a row for each story, even of the whole catalogue
        surprises  ///< `--quiet`: what is unexpected, and the last line
    };

    std::vector<std::string> stories;
    /// Of each story; none is the story's own number.
    std::optional<std::uint64_t> seeds;
    std::uint64_t first_seed = 1;
    std::uint32_t jobs = 1;
    std::vector<std::string> settings;
    Format format = Format::text;
    /// Where to write; none writes nothing.
    std::optional<std::string> folder;
    Talk talk = Talk::normal;
    /// To find out why promises broke, of all stories together; 0 finds out nothing.
    explore::Patience explaining;
    explore::Hints hints = explore::Hints::given;
    /// With a folder only: whether the planted bugs are hunted as well.
    enum class Bugs : std::uint8_t { left_alone, hunted } bugs = Bugs::left_alone;
    /// Runs only this shard, into a journal in `folder`.
    std::optional<JournalHeader> shard = {};
    /// Takes the trials from the journals of all shards, and runs none.
    const Merge* merge = nullptr;
};

/// `redeliver run`: the seeds of each story, judged against what the story expects. Ends early with
/// what there is when a signal comes.
ExitCode run(const RunOptions& options, Streams& streams);

}  // namespace redeliver::cli
