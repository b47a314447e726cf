#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/names.h"
#include "sim/packed_rows.h"
#include "sim/subject_places.h"

namespace redeliver::properties {

/// Storage that several RunTables share. It has one row of bytes per run (a chat message), and each
/// table owns a part of every row. A "place" is the index of a row. The observers of a step all
/// access the same run, so the last row found is cached. Old rows are packed (compressed) to save
/// memory.
class RunPlaces {
public:
    using Part = sim::PackedPage::Part;

    RunPlaces() = default;
    RunPlaces(const RunPlaces&) = delete;
    RunPlaces& operator=(const RunPlaces&) = delete;

    /// Adds a part to the row layout and returns its offset. `fresh` is the part's initial value.
    /// Call this before the first row is created.
    std::size_t add_part(std::span<const std::byte> fresh, std::size_t alignment);

    /// Returns the run's row, and creates it on first use. The pointer is valid until `pack_old`.
    std::byte* operator[](sim::Subject run) {
        if (!is_last(run)) [[unlikely]]
            return look_up(run);
        return last_row_;
    }
    /// Returns the run's row, or nullptr if it has none.
    const std::byte* find(sim::Subject run) const {
        if (!is_last(run)) [[unlikely]]
            return search(run);
        return last_row_;
    }
    /// Reads one part of the run's row, or its initial value if the run has no row. A packed row
    /// stays packed. The pointer is valid until the next call.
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
    /// Returns the run whose row has this index. Takes time proportional to the number of runs.
    sim::Subject run_at(std::uint32_t place) const;

    /// Returns the list in which containers register when they have rows to pack, so that
    /// `pack_old` packs them too. Returns nullptr if `places` is null.
    static sim::PackedRows::Aged* aged_of(RunPlaces* places) {
        return places == nullptr ? nullptr : &places->aged_;
    }
    /// Packs old rows. Call it only between steps, when nothing holds a reference into a row.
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
    mutable std::vector<std::byte> room_;  // Buffer into which `peek` decodes a packed row.
    sim::SubjectPlaces all_;
};

}  // namespace redeliver::properties
