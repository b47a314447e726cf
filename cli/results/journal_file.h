#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "explore/search/journal.h"
#include "tester/setup/shard.h"
#include "tester/world/process/descriptor.h"

namespace redeliver::cli {

/// Identifies the shard that a journal file belongs to, and its campaign: the `run` or `explore`
/// command whose trials are split among the shards.
struct JournalHeader {
    std::uint64_t shard = 1;
    std::uint64_t shards = 1;
    std::string build = {};
    /// The command that runs the whole campaign on one machine, without the program's name.
    std::vector<std::string> arguments = {};
    /// A checksum of the stories with their settings.
    std::string stories = {};
    /// When the shard first started, as present_time() gives it.
    std::string started = {};

    /// Describes how this header's campaign differs from that of `other`. Nullopt if they are the
    /// same.
    std::optional<std::string> difference(const JournalHeader& other,
                                          const std::string& other_name) const;
    std::string command() const;
};

/// The file in which a shard stores the results of its trials. It has a header line, one line for
/// each entry, and a final `end` line.
///
/// Each line after the header starts with a running checksum of itself and all earlier lines.
/// Anything after the last valid line was cut off by a kill or damaged later, and its trials count
/// as not done.
class JournalFile {
public:
    /// Opens a journal to read it. Throws UsageError.
    explicit JournalFile(std::filesystem::path path);
    /// Creates the shard's journal in `folder`, or resumes an existing one. Throws UsageError if
    /// the file belongs to another campaign or is in use, and OutputError if it cannot be written.
    JournalFile(const std::filesystem::path& folder, const JournalHeader& header);

    /// Removes the `end` line of the shard's journal, so that `merge` refuses it until the shard
    /// has finished again. Its trials stay. Does nothing to the journal of another build, which
    /// this build cannot merge. Throws UsageError if the shard is running, and OutputError.
    static void mark_as_unfinished(const std::filesystem::path& folder, const tester::Shard& shard);

    static bool has_journal_name(const std::filesystem::path& path);

    const std::filesystem::path& path() const { return path_; }
    const JournalHeader& header() const { return header_; }
    bool is_complete() const { return is_complete_; }
    bool has_entries() const { return !stories_.empty(); }
    /// The running time of the shard, summed over its entries.
    double seconds() const { return static_cast<double>(milliseconds_) / 1000; }

    /// The block of trials at which `story` resumes, or nullopt if it has no entry yet. Stories are
    /// numbered from 0, in the order in which they run.
    std::optional<std::uint64_t> next_block(std::uint64_t story) const;
    void read(std::uint64_t story, const std::function<void(explore::JournalEntry&)>& add) const;

    bool is_due() const;
    void append(std::uint64_t story, const explore::JournalEntry& entry, std::uint64_t next_block);
    void complete();

private:
    using Clock = std::chrono::steady_clock;
    struct StoryLines {
        std::uint64_t offset = 0;
        std::uint64_t lines = 0;
        std::uint64_t next_block = 0;
    };

    JournalFile() = default;

    /// Reads the header and indexes the valid entries. Returns false if the header line is
    /// incomplete.
    bool scan();
    void write(const std::string& line);
    void write_checked(const std::string& text);

    std::filesystem::path path_;
    JournalHeader header_;
    tester::Descriptor file_;
    std::map<std::uint64_t, StoryLines> stories_;
    std::uint64_t good_bytes_ = 0;
    std::uint64_t checksum_ = 0;
    std::uint64_t milliseconds_ = 0;
    bool is_complete_ = false;
    Clock::time_point opened_ = Clock::now();
    Clock::time_point written_ = opened_;
};

}  // namespace redeliver::cli
