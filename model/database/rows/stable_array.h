#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/ensure.h"
#include "sim/packed_rows.h"

namespace redeliver::model::database {

/// An array that grows at its end and moves nothing until `pack_old`, so that views stay valid.
/// Each place holds `width` elements side by side. They are moved as bytes, so none points at
/// itself.
template <typename Element>
class StableArray {
public:
    explicit StableArray(std::size_t width) : width_(width), places_(width * sizeof(Element)) {}
    StableArray(StableArray&& other) noexcept
        : width_(other.width_), places_(std::exchange(other.places_, sim::PackedRows(0))) {}
    StableArray& operator=(StableArray&&) = delete;
    ~StableArray() {
        if constexpr (!std::is_trivially_destructible_v<Element>) {
            Reader reader(*this);
            for (std::uint32_t place = 0; place < size(); ++place)
                std::destroy_n(reader[place], width_);
        }
    }

    Element* operator[](std::uint32_t place) { return static_cast<Element*>(places_[place]); }
    const Element* operator[](std::uint32_t place) const {
        return static_cast<const Element*>(places_[place]);
    }

    /// For whoever goes through all places once: it leaves packed what is packed.
    class Reader {
    public:
        explicit Reader(const StableArray& array)
            : array_(array), room_(array.width_ * sizeof(Element)) {}
        /// Valid until the next one is read.
        const Element* operator[](std::uint32_t place) {
            return static_cast<const Element*>(array_.places_.peek(place, room_.data()));
        }

    private:
        const StableArray& array_;
        std::vector<std::byte> room_;
    };

    std::uint32_t size() const { return static_cast<std::uint32_t>(places_.size()); }

    /// Adds one place of default elements and names it.
    std::uint32_t grow() {
        sim::ensure(size() < max_size, "an array has fewer than 2^31 places");
        std::uninitialized_value_construct_n(static_cast<Element*>(places_.grow()), width_);
        return size() - 1;
    }

    void pack_old() { places_.pack_old(); }

private:
    static constexpr std::uint32_t max_size = 1u << 31;

    std::size_t width_;
    sim::PackedRows places_;
};

}  // namespace redeliver::model::database
