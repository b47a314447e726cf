#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace redeliver::sim {

/// Rows of one size in little room, and without loss.
///
/// Messages that follow each other leave rows that are nearly alike. So rows are taken as columns
/// of 32 bits, and of each column the least value is kept once, and for each row how far it is
/// above, in as many bits as the farthest needs: for most columns none. Where that is
/// shorter, the bytes of a column are taken one by one.
class PackedPage {
public:
    /// What rows of so many bytes have to be filled up to.
    static constexpr std::size_t padded(std::size_t bytes) { return (bytes + 3) / 4 * 4; }

    PackedPage() = default;
    /// One row at least, side by side.
    PackedPage(std::span<const std::byte> rows, std::size_t row_bytes);

    bool empty() const { return words_.empty(); }
    std::size_t rows() const { return empty() ? 0 : words_[rows_at]; }
    std::size_t row_bytes() const { return words_[columns_at] * sizeof(std::uint32_t); }

    /// So many bytes of each row, from this one on.
    struct Part {
        std::size_t offset = 0;
        std::size_t bytes = 0;
    };

    void read(std::size_t row, void* into) const;
    void read_all(void* into) const;
    /// There is room for whole rows, of which only this part need be written.
    void read(std::size_t row, void* into, Part part) const;
    void read_all(void* into, Part part) const;

private:
    void read_rows(std::size_t first, std::size_t count, void* into, Part part) const;

    // Three counts; the least of each column; which bits of which columns vary; and the
    // distances, one such part after the other.
    static constexpr std::size_t rows_at = 0, columns_at = 1, varying_at = 2, least_at = 3;
    std::vector<std::uint32_t> words_;
};

}  // namespace redeliver::sim
