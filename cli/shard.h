#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/exit_code.h"
#include "cli/inputs.h"
#include "cli/journal_file.h"
#include "explore/search/journal.h"

namespace redeliver::cli {

struct Streams;

/// Reads `--shard I/N`. `words` is all that was typed after the program's name. Throws UsageError.
JournalHeader parse_shard(const std::string& text, const std::vector<std::string>& words);

/// `words` without the options that differ from shard to shard and do not change a result.
std::vector<std::string> campaign_arguments(const std::vector<std::string>& words);

/// The version and commit. Where these do not say what code runs, also a checksum of the program.
std::string journal_build();

/// `header` with this build and these stories.
JournalHeader with_stories(JournalHeader header, std::span<const Selected> stories);

/// One story's part of the journal that a shard writes.
class ShardJournal final : public scenarios::Journal {
public:
    ShardJournal(JournalFile& file, std::uint64_t story) : file_(file), story_(story) {}

    std::uint64_t next_block() const override;
    std::uint64_t stride() const override { return file_.header().shards; }
    void read(const std::function<void(scenarios::JournalEntry&)>& add) override {
        file_.read(story_, add);
    }
    bool is_due() const override { return file_.is_due(); }
    void append(const scenarios::JournalEntry& entry, std::uint64_t next_block) override {
        file_.append(story_, entry, next_block);
    }

private:
    JournalFile& file_;
    std::uint64_t story_;
};

/// Says that the shard continues an earlier run, or has nothing left to do.
void tell_of_journal(const JournalFile& file, Streams& streams);

/// Completes the journal unless a signal has come, and says how far the shard is. `broken` has the
/// promises that should have held, which a shard may already know to be violated.
ExitCode finish_shard(JournalFile& file, std::uint64_t trials,
                      const std::vector<std::string>& broken, Streams& streams);

}  // namespace redeliver::cli
