#pragma once

#include <cstdint>
#include <vector>

namespace redeliver::model::database {

/// A row's place in its table. Places are used again; see Relation::Row::birth.
using RowId = std::uint32_t;
inline constexpr RowId no_row = ~RowId{0};

/// From the hash of a key to the rows that may have it: open addressing with linear probing, 8
/// bytes an entry. Keys are not kept, so whoever looks up compares them; one hash may have many
/// rows.
///
/// Such a table is more than half empty. So a large index is spread over buckets instead, by the
/// lower bits of the hash, where an entry takes 6 bytes and few are unused.
class HashIndex {
    struct [[gnu::packed]] Short {
        std::uint64_t upper : 19;  // Of the hash; a bucket is in this order.
        std::uint64_t row : 29;
    };

public:
    HashIndex() : entries_(32) {}

    void add(std::uint32_t hash, RowId row);
    /// The same unless some row has the hash already; whether it was added.
    bool add_as_first(std::uint32_t hash, RowId row);

    /// Removes the pair if it is there.
    [[gnu::noinline]] void remove(std::uint32_t hash, RowId row);

    bool contains(std::uint32_t hash, RowId row) const;

    /// Walks the rows under one hash, in an order that must not be let through to anyone.
    class Probe {
    public:
        /// The next row, or `no_row` at the end.
        RowId next() {
            if (index_.is_large()) return index_.row_in_bucket(hash_, place_++);
            while (true) {
                const Entry& entry = index_.entries_[place_];
                if (entry.row == no_row) return no_row;
                place_ = (place_ + 1) & index_.mask();
                if (entry.hash == hash_) return entry.row;
            }
        }

    private:
        friend HashIndex;
        Probe(const HashIndex& searched, std::uint32_t hash)
            : index_(searched),
              hash_(hash),
              place_(searched.is_large() ? searched.first_in_bucket(hash)
                                         : hash & searched.mask()) {}

        const HashIndex& index_;
        std::uint32_t hash_;
        std::uint32_t place_;
    };
    /// The index must not change while the probe is in use.
    Probe probe(std::uint32_t hash) const { return {*this, hash}; }

private:
    struct Entry {
        std::uint32_t hash = 0;
        RowId row = no_row;
    };

    static constexpr std::uint32_t bucket_count = 1u << 13;
    static constexpr RowId most_rows = 1u << 29;

    std::uint32_t mask() const { return mask_; }
    void put(Entry entry);
    void make_room_for(RowId row);
    [[gnu::noinline]] void grow();
    void close_gap(std::uint32_t gap);

    bool is_large() const { return mask_ == 0; }
    [[gnu::noinline]] std::uint32_t first_in_bucket(std::uint32_t hash) const;
    /// `no_row` unless the entry at this place has the hash.
    [[gnu::noinline]] RowId row_in_bucket(std::uint32_t hash, std::uint32_t place) const;
    [[gnu::noinline]] void put_in_bucket(Entry entry, std::uint32_t place);
    [[gnu::noinline]] void remove_from_bucket(Entry entry);

    std::vector<Entry> entries_;
    std::vector<std::vector<Short>> buckets_;
    std::uint32_t mask_ = 31;
    std::uint32_t used_ = 0;
};

}  // namespace redeliver::model::database
