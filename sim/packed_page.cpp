#include "sim/packed_page.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "sim/ensure.h"

namespace redeliver::sim {

namespace {

using Word = std::uint32_t;
constexpr unsigned word_bits = 32;

struct Varying {
    std::uint16_t column;
    std::uint16_t bits;
};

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
    std::size_t all_bits = 0;
    for (std::size_t column = 0; column < columns; ++column) {
        if (differs[column] == 0) continue;
        Word least = ~Word{0};
        Word most = 0;
        for (std::size_t at = column * sizeof(Word); at < rows.size(); at += row_bytes) {
            least = std::min(least, word_at(&rows[at]));
            most = std::max(most, word_at(&rows[at]));
        }
        const Varying varying{static_cast<std::uint16_t>(column),
                              static_cast<std::uint16_t>(std::bit_width(most - least))};
        head[least_at + column] = least;
        head.push_back(std::bit_cast<Word>(varying));
        ++head[varying_at];
        all_bits += varying.bits * count;
    }

    words_.resize(head.size() + all_bits / word_bits + 2);  // Reading takes two words at a time.
    Word* next = std::ranges::copy(head, words_.data()).out;
    std::uint64_t gathered = 0;
    unsigned filled = 0;
    for (const Word each : std::span(head).subspan(least_at + columns)) {
        const auto [column, bits] = std::bit_cast<Varying>(each);
        const Word least = head[least_at + column];
        for (std::size_t at = column * sizeof(Word); at < rows.size(); at += row_bytes) {
            gathered |= std::uint64_t{word_at(&rows[at]) - least} << filled;
            filled += bits;
            if (filled < word_bits) continue;
            *next++ = static_cast<Word>(gathered);
            gathered >>= word_bits;
            filled -= word_bits;
        }
    }
    *next = static_cast<Word>(gathered);
}

void PackedPage::read(std::size_t row, void* into) const {
    const Word* const least = &words_[least_at];
    const std::span varying(least + words_[columns_at], words_[varying_at]);
    const Word* const distances = varying.data() + varying.size();
    const std::size_t count = words_[rows_at];
    std::memcpy(into, least, row_bytes());
    std::size_t column_begins = 0;
    for (const Word each : varying) {
        const auto [column, bits] = std::bit_cast<Varying>(each);
        const std::size_t bit = column_begins + row * bits;
        const Word* const two = distances + bit / word_bits;
        const std::uint64_t from = (two[0] | std::uint64_t{two[1]} << word_bits) >> bit % word_bits;
        const Word word = least[column] + static_cast<Word>(from & ~(~std::uint64_t{0} << bits));
        std::memcpy(static_cast<std::byte*>(into) + column * sizeof word, &word, sizeof word);
        column_begins += count * bits;
    }
}

void PackedPage::read_all(void* into) const {
    for (std::size_t row = 0; row < rows(); ++row)
        read(row, static_cast<std::byte*>(into) + row * row_bytes());
}

}  // namespace redeliver::sim
