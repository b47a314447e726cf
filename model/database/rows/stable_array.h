#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "model/database/rows/value.h"
#include "sim/ensure.h"
#include "sim/packed_rows.h"

namespace redeliver::model::database {

/// An append-only array whose elements do not move until `pack_old`, so that views stay valid. Each
/// element ("place") is a Head followed by `width` values. Packing moves elements as raw bytes, so
/// they must not point into themselves.
template <typename Head>
class StableArray {
    static_assert(sizeof(Head) % alignof(Value) == 0);

public:
    explicit StableArray(std::size_t width) : width_(width), places_(place_bytes()) {}
    StableArray(StableArray&& other) noexcept
        : width_(other.width_), places_(std::exchange(other.places_, sim::PackedRows(0))) {}
    StableArray& operator=(StableArray&&) = delete;

    Head& operator[](std::uint32_t place) { return *static_cast<Head*>(places_[place]); }
    const Head& operator[](std::uint32_t place) const {
        return *static_cast<const Head*>(places_[place]);
    }
    /// Returns the values that follow a head. `head` must be a reference into the array, not a
    /// copy.
    static Value* values_of(Head& head) { return reinterpret_cast<Value*>(&head + 1); }
    static const Value* values_of(const Head& head) {
        return reinterpret_cast<const Value*>(&head + 1);
    }

    /// Reads elements without unpacking their pages. Use it for a single scan over the whole array.
    class Reader {
    public:
        explicit Reader(const StableArray& array) : array_(array), room_(array.place_bytes()) {}
        /// The result is valid until the next element is read.
        const Head& operator[](std::uint32_t place) {
            return *static_cast<const Head*>(array_.places_.peek(place, room_.data()));
        }

    private:
        const StableArray& array_;
        std::vector<std::byte> room_;
    };

    std::uint32_t size() const { return static_cast<std::uint32_t>(places_.size()); }

    /// Appends an element with a default-constructed head and null values.
    Head& grow() {
        sim::ensure(size() < max_size, "an array has fewer than 2^31 places");
        Head& head = *new (places_.grow()) Head();
        std::uninitialized_value_construct_n(values_of(head), width_);
        return head;
    }

    /// Runs the destructors of all values. The owner must call this last if any value is large
    /// (owns memory). It is not automatic, because the owner usually knows that no value is.
    void destroy_values() {
        Reader reader(*this);
        for (std::uint32_t place = 0; place < size(); ++place)
            std::destroy_n(values_of(reader[place]), width_);
    }

    void pack_old() { places_.pack_old(); }

private:
    static constexpr std::uint32_t max_size = 1u << 31;

    std::size_t place_bytes() const { return sizeof(Head) + width_ * sizeof(Value); }

    std::size_t width_;
    sim::PackedRows places_;
};

}  // namespace redeliver::model::database
