// The verdict from an application's data, on changes that are written by hand.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/checks/checks.h"
#include "tester/checks/data_comparison.h"

namespace redeliver::tester {
namespace data_comparison_test {

using testing::ElementsAre;
using testing::IsEmpty;

/// An order with its payment, and the customer's balance.
Changes order(int id, const std::string& time = "2026-12-28 08:00:00") {
    const std::string number = std::to_string(id);
    return {{"orders", {.added = {{{"id", number}, {"cents", "999"}, {"at", time}}}}},
            {"payments", {.added = {{{"id", std::to_string(id + 50)}, {"order_id", number}}}}},
            {"customers",
             {.added = {{{"id", "1"},
                         {"balance", "9001"},
                         {"token", "t" + std::string(std::size_t(id), 'x')}}},
              .removed = {{{"id", "1"}, {"balance", "10000"}, {"token", "old"}}}}}};
}

DataComparison::Evidence evidence() {
    return {.baselines = {order(1), order(2), order(3)},
            .background = {},
            .ignored = {},
            .recent_days = {"2026-12-28"}};
}

std::vector<std::string_view> findings(const Changes& changes, const std::string& failure = {},
                                       const DataComparison::Evidence& known = evidence()) {
    const DataComparison comparison(known);
    Record record = {.effects = {{1, 1}}};
    const Changes normalized = comparison.normalized(changes);
    record.application = {failure, normalized, comparison.differences(normalized)};
    std::vector<std::string_view> names;
    for (const Breach& breach : judge(record, {{1, 1}}))
        names.push_back(info_of(breach.promise).breach);
    return names;
}

TEST(DataComparison, IgnoresIdsAndTimesEvenIfAllBaselinesHadTheSameTime) {
    EXPECT_THAT(findings(order(17, "2027-01-02T23:59:59.5Z")), IsEmpty());
    EXPECT_THAT(DataComparison(evidence()).unstable(), ElementsAre("customers.token"));
}

TEST(DataComparison, FindsMissingRepeatedAndDifferentRows) {
    Changes changes = order(4);
    changes.erase("payments");
    EXPECT_THAT(findings(changes), ElementsAre("LOST"));
    changes = order(4);
    changes["payments"].added.push_back({{"id", "55"}, {"order_id", "4"}});
    EXPECT_THAT(findings(changes), ElementsAre("TWICE"));
    changes = order(4);
    changes["customers"].added.front()["balance"] = "8002";
    EXPECT_THAT(findings(changes), ElementsAre("DIFFERENT"));
    changes = order(4);
    changes["errors"].added.push_back({{"text", "retried"}});
    EXPECT_THAT(findings(changes), ElementsAre("DIFFERENT"));
}

TEST(DataComparison, FindsARowWithTheWrongParent) {
    Changes changes = order(4);
    changes["payments"].added.front()["order_id"] = "3";
    EXPECT_THAT(findings(changes), ElementsAre("DIFFERENT"));
}

TEST(DataComparison, FindsALostUpdateOfAValueThatIsRandom) {
    DataComparison::Evidence known = evidence();
    known.ignored = {"customers.balance"};
    Changes changes = order(4);
    changes["customers"].added.front()["token"] = "old";
    EXPECT_THAT(findings(changes, {}, known), ElementsAre("LOST"));
}

TEST(DataComparison, AFailedRequestMakesAllChangesOrNone) {
    EXPECT_THAT(findings({}, "exit code 22"), IsEmpty());
    EXPECT_THAT(findings(order(4), "exit code 22"), IsEmpty());
    EXPECT_THAT(findings({{"orders", order(4).at("orders")}}, "exit code 22"),
                ElementsAre("HALF DONE"));
}

TEST(DataComparison, LeavesOutWhatIsIgnoredOrChangesWhileIdle) {
    DataComparison::Evidence known = evidence();
    known.ignored = {"job*"};
    const auto beat = [](const char* at, const char* name) {
        return TableChange{.added = {{{"name", name}, {"beat", at}}},
                           .removed = {{{"name", "a"}, {"beat", "0"}}}};
    };
    known.background = {{{"workers", beat("1", "a")}}};
    Changes changes = order(4);
    changes["jobs_failed"].added.push_back({{"id", "1"}});
    changes["workers"] = beat("2", "a");
    EXPECT_THAT(findings(changes, {}, known), IsEmpty());
    changes["workers"] = beat("2", "b");
    EXPECT_THAT(findings(changes, {}, known), ElementsAre("DIFFERENT"));
}

TEST(DataComparison, ComparesTheMembersOfJson) {
    Row row;
    add_cell(row, "payload", R"({"order": {"id": 7}, "tags": ["a"], "note": null})");
    add_cell(row, "text", "{no json");
    EXPECT_EQ(row, (Row{{"payload.order.id", "7"},
                        {"payload.tags.0", "a"},
                        {"payload.note", "NULL"},
                        {"text", "{no json"}}));
}

}  // namespace data_comparison_test
}  // namespace redeliver::tester
