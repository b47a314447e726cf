#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "explore/search/behaviours.h"

namespace redeliver::explore {

/// Thrown when a journal holds numbers that this program cannot have written.
class BadJournalEntry : public std::runtime_error {
public:
    BadJournalEntry() : std::runtime_error("its counts do not fit the story") {}
};

/// The counts of some blocks of trials, as a list of numbers. The same calls write an entry and
/// read it back, so the two cannot disagree about the order.
class JournalEntry {
public:
    /// An entry to write.
    JournalEntry() = default;
    /// An entry to read.
    explicit JournalEntry(std::vector<std::uint64_t> numbers)
        : numbers_(std::move(numbers)), is_read_(true) {}

    bool is_read() const { return is_read_; }
    const std::vector<std::uint64_t>& numbers() const { return numbers_; }

    /// When writing, appends `number` and returns it. When reading, returns the next stored number,
    /// or throws BadJournalEntry if there is none.
    std::uint64_t pass(std::uint64_t number);
    /// When writing, appends `count`. When reading, adds the stored number to `count`.
    void sum(std::uint64_t& count);
    /// When writing, appends `number`. When reading, keeps the lower of it and the stored number.
    void least(std::optional<std::uint64_t>& number);
    void sum(Behaviours& behaviours);

private:
    std::vector<std::uint64_t> numbers_;
    std::size_t next_ = 0;
    bool is_read_ = false;
};

/// Records which trials of a story are done, and which are left for this process.
/// Trials are numbered and cut into blocks. A process runs every `stride()`-th block, starting at
/// `next_block()`, and adds their counts to those in the journal. A new shard (`--shard`) has no
/// entries yet. A merge (`redeliver merge`) has the entries of all shards, and no block left.
class Journal {
public:
    static constexpr std::uint64_t no_block = ~std::uint64_t{0};

    virtual ~Journal() = default;

    virtual std::uint64_t next_block() const = 0;
    virtual std::uint64_t stride() const = 0;
    /// Only a merge counts distinct behaviours. A shard forgets them, so its memory does not grow.
    bool is_merge() const { return next_block() == no_block; }
    virtual void read(const std::function<void(JournalEntry&)>& add) = 0;
    /// Whether it is time to append. Not every block gets an entry, so that the file stays small.
    virtual bool is_due() const = 0;
    /// `entry` has the counts of this process's blocks from the last entry up to `next_block`.
    virtual void append(const JournalEntry& entry, std::uint64_t next_block) = 0;
};

}  // namespace redeliver::explore
