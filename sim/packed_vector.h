#pragma once

#include <array>
#include <cstring>
#include <type_traits>

#include "sim/packed_rows.h"

namespace redeliver::sim {

/// A vector of something for each message, of which there may be millions. References hold until
/// the owner of `aged` packs what is old; without one nothing is packed.
template <class T>
class PackedVector {
public:
    explicit PackedVector(PackedRows::Aged* aged) : rows_(sizeof(T), aged) {}

    std::size_t size() const { return rows_.size(); }

    const T& operator[](std::size_t index) const { return *static_cast<const T*>(rows_[index]); }
    T& operator[](std::size_t index) { return *static_cast<T*>(rows_[index]); }

    /// For whoever goes through all of them once: it leaves packed what is packed.
    T copy_of(std::size_t index) const {
        alignas(T) std::array<std::byte, PackedPage::padded(sizeof(T))> room;
        return *static_cast<const T*>(rows_.peek(index, room.data()));
    }

    /// The first of so many fresh elements at the end: see PackedRows::grow.
    template <std::size_t count = 1>
    T& grow() {
        // Padding is packed like all else, and that of a static is zero.
        static_assert(std::is_trivially_copyable_v<T>);
        struct Padded {
            alignas(T) alignas(4) T value{};
        };
        static constexpr std::array<Padded, count> fresh{};
        return *static_cast<T*>(std::memcpy(rows_.grow(count), fresh.data(), sizeof fresh));
    }
    void clear() { rows_.clear(); }

private:
    PackedRows rows_;
};

}  // namespace redeliver::sim
