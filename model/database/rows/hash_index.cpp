#include "model/database/rows/hash_index.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "sim/ensure.h"

namespace redeliver::model::database {

namespace {

// Rounds a size up to the allocator's next size class. Allocators such as jemalloc have four
// classes per power of two, and a smaller request would waste the rest of the block.
std::size_t allocated_for(std::size_t bytes) {
    const std::size_t step = std::max<std::size_t>(16, std::bit_floor(bytes) / 4);
    return (bytes + step - 1) / step * step;
}

}  // namespace

void HashIndex::add(std::uint32_t hash, RowId row) {
    make_room_for(row);
    put({.hash = hash, .row = row});
    ++used_;
}

bool HashIndex::add_as_first(std::uint32_t hash, RowId row) {
    make_room_for(row);
    if (is_large()) {
        const std::uint32_t place = first_in_bucket(hash);
        if (row_in_bucket(hash, place) != no_row) return false;
        put_in_bucket({.hash = hash, .row = row}, place);
    } else {
        std::uint32_t place = hash & mask();
        for (; entries_[place].row != no_row; place = (place + 1) & mask())
            if (entries_[place].hash == hash) return false;
        entries_[place] = {.hash = hash, .row = row};
    }
    ++used_;
    return true;
}

void HashIndex::make_room_for(RowId row) {
    sim::ensure(row < most_rows, "an entry leads to a row, of fewer than 2^29");
    if (used_ * 2 > mask_ && !is_large()) grow();
}

void HashIndex::remove(std::uint32_t hash, RowId row) {
    if (is_large()) return remove_from_bucket({hash, row});
    for (std::uint32_t place = hash & mask();; place = (place + 1) & mask()) {
        const Entry& entry = entries_[place];
        if (entry.row == no_row) return;
        if (entry.row != row || entry.hash != hash) continue;
        --used_;
        return close_gap(place);
    }
}

bool HashIndex::contains(std::uint32_t hash, RowId row) const {
    Probe found = probe(hash);
    for (RowId other = found.next(); other != no_row; other = found.next())
        if (other == row) return true;
    return false;
}

void HashIndex::put(Entry entry) {
    if (is_large()) return put_in_bucket(entry, first_in_bucket(entry.hash));
    std::uint32_t place = entry.hash & mask();
    while (entries_[place].row != no_row) place = (place + 1) & mask();
    entries_[place] = entry;
}

[[gnu::flatten]] void HashIndex::grow() {
    const std::vector<Entry> old = std::move(entries_);
    if (used_ < 2 * bucket_count) {
        entries_.assign(old.size() * 4, {});
        mask_ = mask_ * 4 + 3;
    } else {
        buckets_.resize(bucket_count);
        mask_ = 0;
    }
    for (const Entry& entry : old)
        if (entry.row != no_row) put(entry);
}

// Backward-shift deletion for linear probing: moves later entries into the freed slot, so that no
// lookup stops at an empty slot before it reaches its entry.
void HashIndex::close_gap(std::uint32_t gap) {
    for (std::uint32_t place = (gap + 1) & mask(); entries_[place].row != no_row;
         place = (place + 1) & mask()) {
        const std::uint32_t home = entries_[place].hash & mask();
        const bool may_move = ((place - home) & mask()) >= ((place - gap) & mask());
        if (!may_move) continue;
        entries_[gap] = entries_[place];
        gap = place;
    }
    entries_[gap] = {};
}

std::uint32_t HashIndex::first_in_bucket(std::uint32_t hash) const {
    const std::vector<Short>& bucket = buckets_[hash % bucket_count];
    const auto first = std::ranges::partition_point(
        bucket, [&](const Short& entry) { return entry.upper < hash / bucket_count; });
    return static_cast<std::uint32_t>(first - bucket.begin());
}

RowId HashIndex::row_in_bucket(std::uint32_t hash, std::uint32_t place) const {
    const std::vector<Short>& bucket = buckets_[hash % bucket_count];
    if (place >= bucket.size() || bucket[place].upper != hash / bucket_count) return no_row;
    return bucket[place].row;
}

void HashIndex::put_in_bucket(Entry entry, std::uint32_t place) {
    std::vector<Short>& bucket = buckets_[entry.hash % bucket_count];
    if (bucket.size() == bucket.capacity())
        bucket.reserve(allocated_for((bucket.size() + 1) * sizeof(Short)) / sizeof(Short));
    bucket.insert(bucket.begin() + place,
                  {(entry.hash / bucket_count) & 0x7'ffff, entry.row & (most_rows - 1)});
}

void HashIndex::remove_from_bucket(Entry entry) {
    std::vector<Short>& bucket = buckets_[entry.hash % bucket_count];
    for (auto place = first_in_bucket(entry.hash); row_in_bucket(entry.hash, place) != no_row;
         ++place) {
        if (bucket[place].row != entry.row) continue;
        bucket.erase(bucket.begin() + place);
        --used_;
        return;
    }
}

}  // namespace redeliver::model::database
