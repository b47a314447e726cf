#include "model/database/rows/hash_index.h"

#include <gtest/gtest.h>

namespace redeliver::model::database::hash_index_test {

TEST(LargeHashIndex, FindsWhatWasAddedAndNotRemoved) {
    constexpr RowId rows = 40'000;
    const auto hash_of = [](RowId row) { return row / 2 * 0x9e37'79b1; };  // Two rows for each.
    HashIndex index;
    for (RowId row = 0; row < rows; ++row) index.add(hash_of(row), row);

    for (RowId row = 0; row < rows; row += 3) index.remove(hash_of(row), row);

    for (RowId row = 0; row < rows; ++row) {
        ASSERT_EQ(index.contains(hash_of(row), row), row % 3 != 0) << row;
        ASSERT_FALSE(index.contains(hash_of(row) ^ 0x8000'0000, row)) << row;
    }
}

TEST(HashIndexOfAnySize, AddsAsFirstOnlyUnderAHashThatNoRowHas) {
    const auto hash_of = [](RowId row) { return row / 2 * 0x9e37'79b1; };
    HashIndex index;
    for (RowId row = 0; row < 50'000; ++row)
        ASSERT_EQ(index.add_as_first(hash_of(row), row), row % 2 == 0) << row;

    for (RowId row = 0; row < 50'000; ++row)
        ASSERT_EQ(index.contains(hash_of(row), row), row % 2 == 0) << row;
}

}  // namespace redeliver::model::database::hash_index_test
