#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/inputs/inputs.h"
#include "cli/io/format.h"
#include "cli/io/streams.h"
#include "cli/results/journal_file.h"
#include "explore/search/journal.h"

namespace redeliver::cli {

struct MergeOptions {
    std::vector<std::string> places;
    Format format = Format::text;
    std::optional<std::string> folder;
    bool is_verbose = false;
};

/// Formats shard numbers as `2/8, 5/8`. A long list is truncated, so that the message stays one
/// readable line.
std::string shard_names(const std::vector<std::uint64_t>& shards, std::uint64_t of);

/// The journals (stored trial results) of all shards of one campaign, which is a `run` or `explore`
/// command. `redeliver merge` reruns the campaign's command with these journals. The command finds
/// that every trial is already done, and goes straight to the verdict and the explanations.
class Merge {
public:
    /// Reads the journals. Throws UsageError if a shard is missing, repeated, unfinished or of
    /// another campaign.
    Merge(const std::vector<std::filesystem::path>& journals, const MergeOptions& options);

    const JournalHeader& header() const { return files_.front().header(); }
    /// The campaign's command, with the options of `merge`.
    const std::vector<std::string>& words() const { return words_; }
    /// Throws UsageError if these are not the stories that the shards ran.
    void check(std::span<const Selected> stories) const;
    /// Prints when each shard started.
    void tell_of_starts(Streams& streams) const;
    /// The time of all shards together.
    double seconds() const;

    /// The entries of one story in all journals.
    class Story final : public explore::Journal {
    public:
        Story(const Merge& merge, std::uint64_t story) : merge_(merge), story_(story) {}

        std::uint64_t next_block() const override { return no_block; }
        std::uint64_t stride() const override { return 1; }
        void read(const std::function<void(explore::JournalEntry&)>& add) override;
        bool is_due() const override { return false; }
        void append(const explore::JournalEntry& entry, std::uint64_t next_block) override;

    private:
        const Merge& merge_;
        std::uint64_t story_;
    };

private:
    void check_shards() const;

    std::vector<JournalFile> files_;
    std::vector<std::string> words_;
};

}  // namespace redeliver::cli
