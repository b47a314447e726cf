#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace redeliver::sim {

/// Lossless compression for a page of equal-sized rows.
///
/// The rows of consecutive messages are nearly alike, so this uses frame-of-reference encoding.
/// Rows are split into 32-bit columns. Each column stores its minimum once, and for each row the
/// offset from that minimum, in as many bits as the largest offset needs. Most columns are constant
/// and need no bits. A column is encoded byte by byte instead if that is shorter.
class PackedPage {
public:
    /// Rounds a row size up to whole 32-bit words. Rows must be padded to this size.
    static constexpr std::size_t padded(std::size_t bytes) { return (bytes + 3) / 4 * 4; }

    PackedPage() = default;
    /// Packs `rows`, which must hold at least one row. The rows are contiguous.
    PackedPage(std::span<const std::byte> rows, std::size_t row_bytes);

    bool empty() const { return words_.empty(); }
    std::size_t rows() const { return empty() ? 0 : words_[rows_at]; }
    std::size_t row_bytes() const { return words_[columns_at] * sizeof(std::uint32_t); }

    /// A range of bytes within each row.
    struct Part {
        std::size_t offset = 0;
        std::size_t bytes = 0;
    };

    void read(std::size_t row, void* into) const;
    void read_all(void* into) const;
    /// These overloads unpack only `part` of each row. `into` must still have room for whole rows.
    void read(std::size_t row, void* into, Part part) const;
    void read_all(void* into, Part part) const;

private:
    void read_rows(std::size_t first, std::size_t count, void* into, Part part) const;

    // The layout of `words_`: three counts (rows, columns, varying bit ranges), the base value of
    // each column, a descriptor for each varying bit range, and then the packed offsets, range by
    // range.
    static constexpr std::size_t rows_at = 0, columns_at = 1, varying_at = 2, least_at = 3;
    std::vector<std::uint32_t> words_;
};

}  // namespace redeliver::sim
