#include "sim/packed_rows.h"

#include <gtest/gtest.h>

#include <array>
#include <cstring>
#include <vector>

#include "sim/choices.h"

namespace redeliver::sim::packed_rows_test {

using Row = std::array<std::uint32_t, 6>;

Row row_of(std::uint32_t number, unsigned bits = 32) {
    const auto drawn = static_cast<std::uint32_t>(mix(number, bits) >> (64 - bits));
    return {number,
            7,
            drawn,
            ~drawn,
            (drawn & 0x8f00'050f) | 0x3030'3230,
            number % 2 == 0 ? 0 : 0xffff'ffff};
}

TEST(PackedPage, GivesBackColumnsOfEveryWidth) {
    for (unsigned bits = 1; bits <= 32; ++bits) {
        std::vector<Row> rows(bits * 3 - 2);
        for (std::uint32_t each = 0; each < rows.size(); ++each) rows[each] = row_of(each, bits);
        std::vector<Row> read(rows.size());

        PackedPage(std::as_bytes(std::span(rows)), sizeof(Row)).read_all(read.data());

        EXPECT_EQ(read, rows) << bits << " bits";
    }
}

TEST(PackedRows, KeepsChangesToOldRowsAndPacksThemAgain) {
    constexpr std::uint32_t count = 30'000;
    PackedRows rows(sizeof(Row));
    for (std::uint32_t each = 0; each < count; ++each) {
        *static_cast<Row*>(rows.grow()) = row_of(each);
        rows.pack_old();
    }
    EXPECT_LE(rows.open_pages(), 6u);

    for (std::uint32_t each = 0; each < count; each += 2) {
        *static_cast<Row*>(rows[each]) = row_of(each + 1);
        rows.pack_old();
    }

    for (std::uint32_t each = 0; each < count; ++each) {
        Row room{};
        ASSERT_EQ(*static_cast<const Row*>(rows.peek(each, &room)), row_of(each | 1));
    }
    EXPECT_LE(rows.open_pages(), 13u);
}

}  // namespace redeliver::sim::packed_rows_test
