#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/campaign/confirming/campaign.h"
#include "tester/world/servers/harmless_requests.h"

namespace redeliver::tester {
namespace shared_work_test {

using testing::ElementsAre;

/// A worker that fetches, writes and acknowledges, with nothing between its requests.
Record three_steps() {
    Record record = {.was_struck = true, .effects = {{1, 1}}};
    std::uint32_t state = 1;
    for (const char* const command : {"READ", "SET", "ACK"}) {
        record.steps.push_back({command, 1});
        record.traits[record.steps.back()] = {.is_fetch = state == 1,
                                              .leaves_trace = true,
                                              .state_before = state,
                                              .state_after = state + 1};
        ++state;
    }
    return record;
}

/// The kills that run, in their order. `change` is applied to the trial that kills before ACK.
std::vector<std::string> kills_that_run(void (*change)(Record&), bool is_exhaustive = false) {
    std::vector<std::string> names;
    const auto run = [&](const TrialPlan& plan) {
        Record record = three_steps();
        if (!plan.fault || plan.processes == Processes::fresh) return record;
        names.push_back(std::string(plan.fault->fault.name) + " " + plan.fault->at.command);
        if (names.back() == "killed before ACK") change(record);
        return record;
    };
    CampaignResult result;
    try_every_fault(
        run,
        {.faults = {Fault::killed_before, Fault::killed_after},
         .expected = {{1, 1}},
         .is_exhaustive = is_exhaustive},
        [](Record&) {}, result);
    EXPECT_EQ(result.tried.size(), 6U);
    EXPECT_EQ(std::ranges::count(result.tried, false, &Tried::is_covered), std::ssize(names));
    return names;
}

TEST(SharedWork, TheLikeliestKillComesFirstAndCoversTheOneBefore) {
    EXPECT_THAT(kills_that_run([](Record&) {}),
                ElementsAre("killed before ACK", "killed before READ", "killed before SET",
                            "killed after ACK"));
    EXPECT_EQ(kills_that_run([](Record&) {}, true).size(), 6U);
}

TEST(SharedWork, ATrialCoversNothingIfItFailsOrDiffersFromTheBaseline) {
    using Change = void (*)(Record&);
    for (const Change change : std::initializer_list<Change>{
             [](Record& record) { record.effects[1] = 2; },
             [](Record& record) { record.was_struck = false; },
             [](Record& record) {
                 record.traits[{"ACK", 1}].state_before = 9;
             },
             [](Record& record) {
                 record.traits[{"ACK", 1}].state_before = record.traits[{"SET", 1}].state_after = 0;
             }})
        EXPECT_EQ(kills_that_run(change).back(), "killed after SET");
}

TEST(SharedWork, OnlyKnownReadsAndUncommittedStatementsLeaveNoTrace) {
    const model::Response open = {.bytes = std::string("Z\0\0\0\5T", 6)};
    const model::Request insert = {.name = "INSERT orders"};
    EXPECT_TRUE(leaves_no_trace("PostgreSQL", insert, open, false));
    EXPECT_TRUE(leaves_no_trace("MySQL", insert, {}, true));
    EXPECT_TRUE(leaves_no_trace("Redis", {.name = "GET"}, {}, false));

    EXPECT_FALSE(leaves_no_trace("PostgreSQL", insert, {}, false));
    EXPECT_FALSE(leaves_no_trace("PostgreSQL", insert, {.bytes = "COMMIT" + open.bytes}, false));
    EXPECT_FALSE(leaves_no_trace("PostgreSQL", {.name = "CREATE TABLE"}, {}, true));
    EXPECT_FALSE(leaves_no_trace("MySQL", {.name = "SELECT", .texts = {"SELECT GET_LOCK('a', 0)"}},
                                 {}, true));
    EXPECT_FALSE(leaves_no_trace("Redis", {.name = "PUBLISH"}, {}, false));
    EXPECT_FALSE(leaves_no_trace("HTTP", {.name = "GET"}, {}, false));
}

}  // namespace shared_work_test
}  // namespace redeliver::tester
