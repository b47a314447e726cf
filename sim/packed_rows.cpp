#include "sim/packed_rows.h"

#include <algorithm>
#include <utility>

namespace redeliver::sim {

void PackedRows::clear() {
    size_ = 0;
    recent_ = {};
    has_aged_ = false;
    pages_.clear();
    due_.clear();
}

const std::byte* PackedRows::peek_page(std::size_t first, std::vector<std::byte>& room,
                                       PackedPage::Part part) const {
    if (first < page_rows) return small_[first / small_rows].get();
    const Page& page = pages_[first / page_rows - 1];
    if (page.open) return page.open.get();
    room.resize(page_rows * row_bytes_);
    page.packed.read_all(room.data(), part);
    return room.data();
}

void* PackedRows::look_up(std::size_t row) const {
    if (row < page_rows) {
        if (row / small_rows == small_.size())
            small_.push_back(std::make_unique_for_overwrite<std::byte[]>(small_rows * row_bytes_));
        recent_ = {row - row % small_rows, small_rows, small_[row / small_rows].get()};
    } else {
        const std::size_t number = row / page_rows - 1;
        if (number == pages_.size() || !pages_[number].open) open(number);
        recent_ = {row - row % page_rows, page_rows, pages_[number].open.get()};
    }
    if (packs_always) [[unlikely]]
        note_aged();
    return recent_.bytes + (row - recent_.first) * row_bytes_;
}

void PackedRows::open(std::size_t number) const {
    Page& page = number == pages_.size() ? pages_.emplace_back() : pages_[number];
    page.open = std::make_unique_for_overwrite<std::byte[]>(page_rows * row_bytes_);
    page.packed.read_all(page.open.get());
    page.packed = {};
    due_.emplace(++time_ + page.stays_open, number);
    page.stays_open *= 2;
    note_aged();
}

void PackedRows::note_aged() const {
    if (!std::exchange(has_aged_, true) && aged_ != nullptr)
        aged_->push_back(const_cast<PackedRows*>(this));
}

void PackedRows::repack(std::unique_ptr<std::byte[]>& page, std::size_t rows) const {
    const std::size_t bytes = rows * row_bytes_;
    auto moved = std::make_unique_for_overwrite<std::byte[]>(bytes);
    PackedPage({page.get(), bytes}, row_bytes_).read_all(moved.get());
    std::fill_n(static_cast<volatile std::byte*>(page.get()), bytes, std::byte{0xdd});
    page = std::move(moved);
}

void PackedRows::pack_due() {
    has_aged_ = false;
    recent_ = {};
    if (packs_always) {
        for (auto& page : small_) repack(page, small_rows);
        for (Page& page : pages_)
            if (page.open) repack(page.open, page_rows);
    }
    for (auto due = due_.begin(); due != due_.end() && due->first <= time_;) {
        Page& page = pages_[due->second];
        if (&page == &pages_.back()) {  // The last page is still being filled.
            ++due;
            continue;
        }
        page.packed = PackedPage({page.open.get(), page_rows * row_bytes_}, row_bytes_);
        page.open.reset();
        due = due_.erase(due);
    }
}

}  // namespace redeliver::sim
