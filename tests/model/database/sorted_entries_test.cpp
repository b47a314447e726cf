#include <gtest/gtest.h>

#include <set>

#include "model/database/rows/ordered_index.h"

namespace redeliver::model::database::sorted_entries_test {

TEST(SortedEntries, AgreeWithASetWhereOldOnesArePacked) {
    constexpr RowId rows = 20'000;
    // Every seventh comes late, and belongs among old ones.
    const auto entry_of = [](RowId row) {
        return SortedEntry{
            .number = std::int64_t{row % 7 == 0 ? row / 3 : row} - 5'000, .birth = row, .row = row};
    };
    SortedEntries entries;
    std::set<SortedEntry> wanted;
    for (RowId row = 0; row < rows; ++row) {
        entries.add(entry_of(row));
        wanted.insert(entry_of(row));
    }
    for (RowId row = 0; row < rows / 2; row += 3) {
        entries.remove(entry_of(row));
        wanted.erase(entry_of(row));
    }

    auto place = entries.seek(*wanted.begin());
    for (const SortedEntry& each : wanted) {
        const SortedEntry* const found = entries.next(place);
        ASSERT_NE(found, nullptr);
        ASSERT_EQ(found->row, each.row);
        ASSERT_EQ(found->number, each.number);
    }
    EXPECT_EQ(entries.next(place), nullptr);
}

}  // namespace redeliver::model::database::sorted_entries_test
