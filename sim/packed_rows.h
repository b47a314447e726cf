#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "sim/packed_page.h"

namespace redeliver::sim {

/// Rows of bytes that grow at the end, of which the old ones are packed. Whoever comes back to one
/// finds it as it was left: its page is opened again, each time for twice as long. Time is counted
/// in pages that were opened, so that it passes for a backlog too.
///
/// The first rows, which are all that most trials have, lie in small pages that are never packed.
class PackedRows {
public:
    /// So many rows from a multiple of it on lie side by side.
    static constexpr std::size_t small_rows = 16;

    /// Those that have something to pack: for an owner of many, who need not ask each.
    using Aged = std::vector<PackedRows*>;

    explicit PackedRows(std::size_t row_bytes, Aged* aged = nullptr)
        : row_bytes_(PackedPage::padded(row_bytes)), aged_(aged) {}

    std::size_t size() const { return size_; }
    /// New rows, for the caller to fill: always as many, and a divisor of `small_rows`.
    void* grow(std::size_t rows = 1) {
        void* const first = (*this)[size_];
        size_ += rows;
        return first;
    }
    /// The row stays there until `pack_old`.
    [[gnu::always_inline]] void* operator[](std::size_t row) const {
        const std::size_t within = row - recent_.first;
        return within < recent_.rows ? recent_.bytes + within * row_bytes_ : look_up(row);
    }
    /// The row where it lies, or a copy with its padding in `room`: it opens nothing.
    const void* peek(std::size_t row, void* room) const { return peek(row, room, {0, row_bytes_}); }
    /// The same for who reads only this part of it.
    const void* peek(std::size_t row, void* room, PackedPage::Part part) const {
        if (row < page_rows) return &small_[row / small_rows][row % small_rows * row_bytes_];
        const Page& page = pages_[row / page_rows - 1];
        if (page.open) return &page.open[row % page_rows * row_bytes_];
        page.packed.read(row % page_rows, room, part);
        return room;
    }
    /// Visits (number, row) for all, in order, for who reads only this part of them. It opens
    /// nothing.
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

    /// False when every row is still where it was.
    bool pack_old() {
        if (!has_aged_) return false;
        pack_due();
        return true;
    }
    std::size_t open_pages() const { return due_.size(); }

    /// For tests: every row moves at every `pack_old`, and what it leaves behind is overwritten. A
    /// reference that is kept too long then fails in a trial of any size.
    static inline bool packs_always = false;

    /// Keeps the small pages.
    void clear();

private:
    static constexpr std::size_t page_rows = 512;

    struct Page {
        std::unique_ptr<std::byte[]> open;  // One of these two.
        PackedPage packed;
        std::size_t stays_open = 6;
    };
    /// The page that was asked for last.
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
    mutable std::multimap<std::size_t, std::size_t> due_;  // When, and which page.
};

}  // namespace redeliver::sim
