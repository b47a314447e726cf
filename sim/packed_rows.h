#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "sim/packed_page.h"

namespace redeliver::sim {

/// A growing array of equal-sized rows that compresses its old pages (see PackedPage). Accessing a
/// packed row unpacks ("opens") its page, which then stays open twice as long as the last time.
/// Time is measured in pages opened, not in rows added, so it also advances while a backlog is
/// worked off.
///
/// The first rows, which are all that most trials have, are in small pages that are never packed.
class PackedRows {
public:
    /// Rows are contiguous in memory within each aligned group of this many.
    static constexpr std::size_t small_rows = 16;

    /// A list to which a PackedRows adds itself when it may have pages to pack. An owner of many
    /// then need not poll each one.
    using Aged = std::vector<PackedRows*>;

    explicit PackedRows(std::size_t row_bytes, Aged* aged = nullptr)
        : row_bytes_(PackedPage::padded(row_bytes)), aged_(aged) {}

    std::size_t size() const { return size_; }
    /// Appends uninitialized rows, and returns the first. `rows` must be the same in every call,
    /// and must divide `small_rows`.
    void* grow(std::size_t rows = 1) {
        void* const first = (*this)[size_];
        size_ += rows;
        return first;
    }
    /// Opens the row's page if it is packed. The pointer is valid until the next `pack_old`.
    [[gnu::always_inline]] void* operator[](std::size_t row) const {
        const std::size_t within = row - recent_.first;
        return within < recent_.rows ? recent_.bytes + within * row_bytes_ : look_up(row);
    }
    /// Reads a row without opening its page. Returns the row itself if the page is open. Otherwise
    /// unpacks the row into `room`, which must have space for its padding too.
    const void* peek(std::size_t row, void* room) const { return peek(row, room, {0, row_bytes_}); }
    /// Like the overload above, but only `part` of the returned row is valid.
    const void* peek(std::size_t row, void* room, PackedPage::Part part) const {
        if (row < page_rows) return &small_[row / small_rows][row % small_rows * row_bytes_];
        const Page& page = pages_[row / page_rows - 1];
        if (page.open) return &page.open[row % page_rows * row_bytes_];
        page.packed.read(row % page_rows, room, part);
        return room;
    }
    /// Calls `visit(index, row)` for every row in order, without opening any page. Only `part` of
    /// each row is valid.
    template <class Visit>
    void peek_all(PackedPage::Part part, Visit visit) const {
        std::vector<std::byte> room;
        const std::size_t stride = row_bytes_;
        for (std::size_t row = 0; row < size_;) {
            const std::size_t end =
                std::min(size_, row + (row < page_rows ? small_rows : page_rows));
            for (const std::byte* bytes = peek_page(row, room, part); row < end; bytes += stride)
                visit(row++, bytes);
        }
    }

    /// Packs the pages that have been open long enough. Returns false if no row can have moved.
    bool pack_old() {
        if (!has_aged_) return false;
        pack_due();
        return true;
    }
    std::size_t open_pages() const { return due_.size(); }

    /// For tests: after a row is accessed, `pack_old` moves every row that is not packed, and
    /// overwrites its old memory. A reference that is kept too long then fails even in a small
    /// trial.
    static inline bool packs_always = false;

    /// Removes all rows, but keeps the small pages allocated.
    void clear();

private:
    static constexpr std::size_t page_rows = 512;

    struct Page {
        std::unique_ptr<std::byte[]> open;  // The rows are either here or in `packed`.
        PackedPage packed;
        std::size_t stays_open = 6;
    };
    /// A cache of the page that was accessed last.
    struct Recent {
        std::size_t first = 0;
        std::size_t rows = 0;
        std::byte* bytes = nullptr;
    };

    const std::byte* peek_page(std::size_t first, std::vector<std::byte>& room,
                               PackedPage::Part part) const;
    [[gnu::noinline]] void* look_up(std::size_t row) const;
    [[gnu::noinline]] void open(std::size_t number) const;
    [[gnu::noinline]] void pack_due();
    void note_aged() const;
    void repack(std::unique_ptr<std::byte[]>& page, std::size_t rows) const;

    mutable Recent recent_;
    std::size_t row_bytes_;
    std::size_t size_ = 0;
    Aged* aged_;
    mutable bool has_aged_ = false;
    mutable std::size_t time_ = 0;
    mutable std::vector<std::unique_ptr<std::byte[]>> small_;
    mutable std::vector<Page> pages_;
    // The open pages, keyed by the `time_` at which to pack them.
    mutable std::multimap<std::size_t, std::size_t> due_;
};

}  // namespace redeliver::sim
