#include "sim/packed_page.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "sim/ensure.h"

namespace redeliver::sim {

namespace {

using Word = std::uint32_t;
constexpr unsigned word_bits = 32;

/// A bit range of a column that differs between rows: `bits` bits, starting at bit `shift`.
struct Varying {
    std::uint16_t column;
    std::uint8_t shift;
    std::uint8_t bits;
};

Word mask_of(unsigned bits) { return static_cast<Word>(~(~std::uint64_t{0} << bits)); }
std::uint8_t width_of(Word word) { return static_cast<std::uint8_t>(std::bit_width(word)); }

Word word_at(const std::byte* place) {
    Word word = 0;
    std::memcpy(&word, place, sizeof word);
    return word;
}

/// For each column, the bits in which any row differs from the first.
std::vector<Word> differences(std::span<const std::byte> rows, std::size_t row_bytes) {
    using Four = Word __attribute__((vector_size(16)));
    std::vector<Word> all(row_bytes / sizeof(Word));
    const auto compare = [&](auto differs, std::size_t offset) {
        auto first = differs;
        std::memcpy(&first, &rows[offset], sizeof first);
        for (std::size_t at = offset; at < rows.size(); at += row_bytes) {
            auto each = first;
            std::memcpy(&each, &rows[at], sizeof each);
            differs |= each ^ first;
        }
        std::memcpy(&all[offset / sizeof(Word)], &differs, sizeof differs);
    };
    std::size_t offset = 0;
    for (; offset + sizeof(Four) <= row_bytes; offset += sizeof(Four)) compare(Four{}, offset);
    for (; offset < row_bytes; offset += sizeof(Word)) compare(Word{}, offset);
    return all;
}

/// Appends the column's Varying descriptors to `head`, and returns the base value that the offsets
/// are added to. Picks the shorter of two encodings: one offset for the whole word, which suits
/// numbers, or one for each byte, which suits digits and flags.
Word describe(std::uint16_t column, Word least, Word last, Word differs, std::vector<Word>& head) {
    std::array<Varying, sizeof(Word)> bytes{};
    unsigned bits_of_bytes = 0;
    for (std::uint8_t shift = 0; Varying & byte : bytes) {
        byte = {column, shift, width_of(differs >> shift & 0xff)};
        bits_of_bytes += byte.bits;
        shift += 8;
    }
    if (const Varying whole{column, 0, width_of(last - least)}; whole.bits <= bits_of_bytes) {
        head.push_back(std::bit_cast<Word>(whole));
        return least;
    }
    for (const Varying byte : bytes)
        if (byte.bits != 0) head.push_back(std::bit_cast<Word>(byte));
    return least & ~differs;
}

}  // namespace

PackedPage::PackedPage(std::span<const std::byte> rows, std::size_t row_bytes) {
    const std::size_t columns = row_bytes / sizeof(Word);
    ensure(row_bytes == padded(row_bytes) && columns - 1 < 0xffff && !rows.empty() &&
               rows.size() % row_bytes == 0,
           "a page is of whole rows, and these of whole words");
    const std::size_t count = rows.size() / row_bytes;
    std::vector<Word> head(least_at + columns);
    head[rows_at] = static_cast<Word>(count);
    head[columns_at] = static_cast<Word>(columns);
    std::memcpy(&head[least_at], rows.data(), row_bytes);
    const std::vector<Word> differs = differences(rows, row_bytes);
    for (std::size_t column = 0; column < columns; ++column) {
        if (differs[column] == 0) continue;
        Word least = ~Word{0};
        Word most = 0;
        for (std::size_t at = column * sizeof(Word); at < rows.size(); at += row_bytes) {
            least = std::min(least, word_at(&rows[at]));
            most = std::max(most, word_at(&rows[at]));
        }
        const Word base =
            describe(static_cast<std::uint16_t>(column), least, most, differs[column], head);
        head[least_at + column] = base;
    }
    const auto varying = std::span(head).subspan(least_at + columns);
    head[varying_at] = static_cast<Word>(varying.size());
    std::size_t all_bits = 0;
    for (const Word each : varying) all_bits += std::bit_cast<Varying>(each).bits * count;

    words_.resize(head.size() + all_bits / word_bits + 2);  // Reading takes two words at a time.
    Word* next = std::ranges::copy(head, words_.data()).out;
    std::uint64_t gathered = 0;
    unsigned filled = 0;
    for (const Word each : varying) {
        const auto [column, shift, bits] = std::bit_cast<Varying>(each);
        const Word mask = mask_of(bits);
        const Word least = head[least_at + column];
        for (std::size_t at = column * sizeof(Word); at < rows.size(); at += row_bytes) {
            gathered |= std::uint64_t{(word_at(&rows[at]) - least) >> shift & mask} << filled;
            filled += bits;
            if (filled < word_bits) continue;
            *next++ = static_cast<Word>(gathered);
            gathered >>= word_bits;
            filled -= word_bits;
        }
    }
    *next = static_cast<Word>(gathered);
}

[[gnu::always_inline]] inline void PackedPage::read_rows(std::size_t first, std::size_t count,
                                                         void* into, Part part) const {
    const Word* const least = &words_[least_at];
    const std::span varying(least + words_[columns_at], words_[varying_at]);
    const Word* const distances = varying.data() + varying.size();
    const std::size_t all_rows = words_[rows_at];
    const std::size_t stride = row_bytes();
    const std::size_t first_column = part.offset / sizeof(Word);
    const std::size_t end_column = padded(part.offset + part.bytes) / sizeof(Word);
    const auto place_of = [&](std::size_t row, std::size_t column) {
        return static_cast<std::byte*>(into) + row * stride + column * sizeof(Word);
    };
    for (std::size_t row = 0; row < count; ++row)
        std::memcpy(place_of(row, first_column), least + first_column,
                    (end_column - first_column) * sizeof(Word));
    std::size_t column_ends = 0;
    for (const Word each : varying) {
        const auto [column, shift, bits] = std::bit_cast<Varying>(each);
        if (column >= end_column) return;
        const std::size_t column_begins = std::exchange(column_ends, column_ends + all_rows * bits);
        if (column < first_column) continue;
        const Word mask = mask_of(bits);
        for (std::size_t row = 0; row < count; ++row) {
            const std::size_t bit = column_begins + (first + row) * bits;
            const Word* const two = distances + bit / word_bits;
            const std::uint64_t from =
                (two[0] | std::uint64_t{two[1]} << word_bits) >> bit % word_bits;
            std::byte* const place = place_of(row, column);
            const Word word = word_at(place) + ((static_cast<Word>(from) & mask) << shift);
            std::memcpy(place, &word, sizeof word);
        }
    }
}

void PackedPage::read(std::size_t row, void* into) const { read(row, into, {0, row_bytes()}); }

void PackedPage::read_all(void* into) const {
    if (!empty()) read_all(into, {0, row_bytes()});
}

void PackedPage::read(std::size_t row, void* into, Part part) const {
    read_rows(row, 1, into, part);
}

void PackedPage::read_all(void* into, Part part) const { read_rows(0, rows(), into, part); }

}  // namespace redeliver::sim
