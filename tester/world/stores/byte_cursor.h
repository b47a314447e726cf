#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include "sim/byte_order.h"

namespace redeliver::tester {

/// Reads the fields of a binary format in turn. Throws std::out_of_range at the end of the bytes.
struct ByteCursor {
    std::string_view take(std::size_t size) {
        const std::string_view taken = rest.substr(0, size);
        rest = rest.substr(size);
        return taken;
    }

    std::uint64_t big(std::size_t size) { return sim::big_endian(take(size)); }

    std::uint64_t little(std::size_t size) {
        if (size > 8) throw std::out_of_range("a number of more than 8 bytes");
        return sim::little_endian(take(size));
    }

    std::int64_t signed_little(std::size_t size) {
        const std::size_t unused_bits = 64 - 8 * size;
        return static_cast<std::int64_t>(little(size) << unused_bits) >> unused_bits;
    }

    /// MySQL's length-encoded integer.
    std::uint64_t packed() {
        const std::uint64_t first = big(1);
        return first < 0xFC ? first : little(first == 0xFC ? 2 : first == 0xFD ? 3 : 8);
    }

    std::string_view rest;
};

}  // namespace redeliver::tester
