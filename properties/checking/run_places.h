#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/names.h"
#include "sim/packed_rows.h"
#include "sim/subject_places.h"

namespace redeliver::properties {

/// A row for each run of a trial, of which every RunTable has a part. Everybody asks about the same
/// run in turn, so its row is found once for all of them.
class RunPlaces {
public:
    using Part = sim::PackedPage::Part;

    RunPlaces() = default;
    RunPlaces(const RunPlaces&) = delete;
    RunPlaces& operator=(const RunPlaces&) = delete;

    /// Before there is any row: each will have these bytes at first, at the offset that is
    /// returned.
    std::size_t add_part(std::span<const std::byte> fresh, std::size_t alignment);

    /// The run's row, a fresh one at first use. It stays there until `pack_old`.
    std::byte* operator[](sim::Subject run) {
        if (!is_last(run)) [[unlikely]]
            return look_up(run);
        return last_row_;
    }
    /// Nullptr when it has none.
    const std::byte* find(sim::Subject run) const {
        if (!is_last(run)) [[unlikely]]
            return search(run);
        return last_row_;
    }
    /// This part of its row, or of a fresh one, until the next call. It opens nothing.
    const std::byte* peek(sim::Subject run, Part part) const {
        return is_last(run) ? last_row_ + part.offset : peek_at(all_.find(run), part);
    }
    const std::byte* peek_at(std::uint32_t place, Part part) const {
        const void* const row =
            place < rows_.size() ? rows_.peek(place, room_.data(), part) : fresh_.data();
        return static_cast<const std::byte*>(row) + part.offset;
    }

    const sim::SubjectPlaces& all() const { return all_; }
    const sim::PackedRows& rows() const { return rows_; }
    /// In time proportional to the number of runs.
    sim::Subject run_at(std::uint32_t place) const;

    /// What is packed together with these rows; nowhere for null.
    static sim::PackedRows::Aged* aged_of(RunPlaces* places) {
        return places == nullptr ? nullptr : &places->aged_;
    }
    /// Between two steps, when nobody holds a reference into any of them.
    void pack_old() {
        if (!aged_.empty()) [[unlikely]]
            pack_aged();
    }

    /// Forgets every run, in all tables.
    void clear();

private:
    static constexpr std::uint64_t no_run = ~std::uint64_t{0};

    bool is_last(sim::Subject run) const { return static_cast<std::uint64_t>(run) == last_run_; }
    [[gnu::noinline]] std::byte* look_up(sim::Subject run);
    [[gnu::noinline]] const std::byte* search(sim::Subject run) const;
    [[gnu::noinline]] std::byte* add_row(sim::Subject run);
    [[gnu::noinline]] void pack_aged();

    mutable std::uint64_t last_run_ = no_run;
    mutable std::byte* last_row_ = nullptr;
    sim::PackedRows::Aged aged_;
    sim::PackedRows rows_{0};
    std::size_t bytes_taken_ = 0;
    std::vector<std::byte> fresh_;
    mutable std::vector<std::byte> room_;  // For a row that is read and not opened.
    sim::SubjectPlaces all_;
};

}  // namespace redeliver::properties
