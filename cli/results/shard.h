#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/inputs/inputs.h"
#include "cli/io/exit_code.h"
#include "cli/io/streams.h"
#include "cli/results/journal_file.h"
#include "explore/search/journal.h"

namespace redeliver::cli {

/// Reads `--shard I/N`. `words` is all that was typed after the program's name. Throws UsageError.
JournalHeader parse_shard(const std::string& text, const std::vector<std::string>& words);

/// `words` without the options that differ from shard to shard and do not change a result.
std::vector<std::string> campaign_arguments(const std::vector<std::string>& words);

/// Identifies this build by its version and commit. Adds a checksum of the executable if those are
/// not enough: for an unknown or dirty commit, and for a program with a user's own system.
std::string journal_build();

/// `2027-01-08 06:58:30 UTC`
std::string present_time();

/// Prints a line on stderr, from which the user of `merge` can tell an old shard from a new one.
void tell_of_shard_start(std::uint64_t shard, std::uint64_t shards, const std::string& time,
                         Streams& streams);

/// Returns `header` with the build, the time and the checksum of the stories filled in.
JournalHeader with_stories(JournalHeader header, std::span<const Selected> stories);

/// Reads and appends one story's trial results in the shard's journal file.
class ShardJournal final : public explore::Journal {
public:
    ShardJournal(JournalFile& file, std::uint64_t story) : file_(file), story_(story) {}

    std::uint64_t next_block() const override;
    std::uint64_t stride() const override { return file_.header().shards; }
    void read(const std::function<void(explore::JournalEntry&)>& add) override {
        file_.read(story_, add);
    }
    bool is_due() const override { return file_.is_due(); }
    void append(const explore::JournalEntry& entry, std::uint64_t next_block) override {
        file_.append(story_, entry, next_block);
    }

private:
    JournalFile& file_;
    std::uint64_t story_;
};

/// Prints a note on stderr if the shard resumes an earlier run.
void tell_of_journal(const JournalFile& file, Streams& streams);

/// Marks the journal complete unless a signal has arrived, and prints the shard's status. `broken`
/// lists the promises that should hold, but that this shard has already seen violated.
ExitCode finish_shard(JournalFile& file, std::uint64_t trials,
                      const std::vector<std::string>& broken, Streams& streams);

}  // namespace redeliver::cli
