#include "tester/world/stores/row_pairs.h"

#include <gmock/gmock.h>

namespace redeliver::tester {
namespace {

using testing::ElementsAre;

TEST(RowPairs, AKeyDecidesHoweverAlikeTheRowsAre) {
    EXPECT_THAT(pair_rows({{{"_id.a", "1"}, {"n", "5"}}, {{"_id.a", "2"}, {"n", "6"}}},
                          {{{"_id.a", "3"}, {"n", "5"}}, {{"_id.a", "2"}, {"n", "7"}}}, {"_id"}),
                ElementsAre(RowPair{0, {}}, RowPair{1, 1}, RowPair{{}, 0}));
}

TEST(RowPairs, WithoutAKeyRareCellsDecide) {
    const auto stock = [](const char* item, const char* n) {
        return Row{{"shop", "main"}, {"item", item}, {"n", n}};
    };
    EXPECT_THAT(pair_rows({stock("pen", "5"), stock("ink", "9")},
                          {stock("cap", "1"), stock("ink", "8"), stock("pen", "4")}, {}),
                ElementsAre(RowPair{0, 2}, RowPair{1, 1}, RowPair{{}, 0}));
}

TEST(RowPairs, ALoneCounterIsUpdated) {
    EXPECT_THAT(pair_rows({Row{{"n", "1"}}}, {Row{{"n", "2"}}}, {}), ElementsAre(RowPair{0, 0}));
}

}  // namespace
}  // namespace redeliver::tester
