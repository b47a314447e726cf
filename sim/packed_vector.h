#pragma once

#include <array>
#include <cstring>
#include <type_traits>

#include "sim/packed_rows.h"

namespace redeliver::sim {

/// A vector for per-message data, which compresses old elements because there may be millions.
/// References stay valid until the owner of `aged` calls PackedRows::pack_old. If `aged` is null,
/// nothing is compressed.
template <class T>
class PackedVector {
public:
    explicit PackedVector(PackedRows::Aged* aged) : rows_(sizeof(T), aged) {}

    std::size_t size() const { return rows_.size(); }

    const T& operator[](std::size_t index) const { return *static_cast<const T*>(rows_[index]); }
    T& operator[](std::size_t index) { return *static_cast<T*>(rows_[index]); }

    /// Returns a copy of an element, and leaves its page packed. Use this for one pass over all
    /// elements.
    T copy_of(std::size_t index) const {
        alignas(T) std::array<std::byte, PackedPage::padded(sizeof(T))> room;
        return *static_cast<const T*>(rows_.peek(index, room.data()));
    }

    /// Appends `count` value-initialized elements, and returns the first. See PackedRows::grow.
    template <std::size_t count = 1>
    T& grow() {
        // Padding bytes are compressed too, so they should be constant. Copy from a static, whose
        // padding is zero.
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
