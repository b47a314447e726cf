// How faults are assigned to shards, and what the shards' results add up to.

#include "tester/plan/shards.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "tester/campaign/result/shard_merge.h"

namespace redeliver::tester {
namespace shards_test {

using testing::ElementsAre;
using testing::Field;
using testing::IsEmpty;
using Faults = std::vector<PlannedFault>;

const std::vector<Fault> kills = {Fault::killed_before, Fault::killed_after};
const std::vector<Fault> kinds = {Fault::killed_before, Fault::killed_after, Fault::request_lost,
                                  Fault::answer_lost,   Fault::paused,       Fault::terminated};

Faults plan_with(const std::vector<Fault>& faults) {
    Faults plan;
    for (const Fault fault : faults)
        for (const char* const command : {"XREADGROUP", "GET", "SET", "POST /charges", "XACK"})
            for (std::uint32_t message = 1; message <= 3; ++message)
                plan.push_back({{command, message}, fault});
    return plan;
}

std::map<PlannedFault, std::uint32_t> owners(const Faults& plan, std::uint32_t count,
                                             const std::vector<Fault>& faults = kinds,
                                             bool is_exhaustive = false) {
    std::map<PlannedFault, std::uint32_t> found;
    for (std::uint32_t index = 1; index <= count; ++index) {
        Faults whole;
        for (const PlannedFault& each :
             ShardFilter({index, count}, faults, 3, is_exhaustive).select(plan, whole))
            EXPECT_TRUE(found.emplace(each, index).second);
        EXPECT_EQ(whole, plan);
    }
    return found;
}

TEST(ShardFilter, GivesEachFaultToExactlyOneShard) {
    for (const std::uint32_t count : {1U, 2U, 7U, 200U})
        EXPECT_EQ(owners(plan_with(kinds), count).size(), 90U);
}

TEST(ShardFilter, IgnoresTheOrderAndTheOtherStepsOfABaseline) {
    Faults other = plan_with(kinds);
    std::ranges::reverse(other);
    std::erase_if(other, [](const PlannedFault& each) { return each.at.command == "GET"; });
    EXPECT_TRUE(std::ranges::includes(owners(plan_with(kinds), 4), owners(other, 4)));
}

TEST(ShardFilter, KeepsTheKillsOfAMessageTogetherUnlessTheyAreTooMuchForOneShard) {
    const auto shards_with_kills = [](std::uint32_t count, const auto& faults, bool is_exhaustive) {
        std::set<std::uint32_t> shards;
        for (const auto& [fault, shard] : owners(plan_with(kills), count, faults, is_exhaustive))
            if (fault.at.message == 1) shards.insert(shard);
        return shards.size();
    };
    EXPECT_EQ(shards_with_kills(4, kinds, false), 1U);
    EXPECT_GT(shards_with_kills(4, kinds, true), 1U);
    EXPECT_GT(shards_with_kills(4, kills, false), 1U);
    EXPECT_GT(shards_with_kills(40, kinds, false), 1U);
}

const PlannedFault at_get = {{"GET", 1}};
const PlannedFault at_set = {{"SET", 1}};
const PlannedFault at_ack = {{"XACK", 1}};

ShardResult passed(std::uint32_t index, const Faults& plan = {}, const Faults& tried = {}) {
    ShardResult part = {.shard = {index, 2}};
    part.campaign.is_planned = part.summary.passes = true;
    part.campaign.whole_plan = plan;
    for (const PlannedFault& fault : tried) part.campaign.tried.push_back({fault});
    return part;
}

TEST(ShardMerge, PassesWhenEveryPlannedFaultWasTried) {
    const auto merged =
        merge_shards({passed(1, {at_get, at_ack}, {at_get, at_ack}), passed(2, {at_ack, at_get})});
    EXPECT_TRUE(merged.summary.passes);
    EXPECT_EQ(merged.campaign.planned, 2U);
    EXPECT_THAT(merged.summary.gaps, IsEmpty());
}

TEST(ShardMerge, LimitsAPassByAFaultThatOnlyAnotherBaselineHas) {
    const auto merged = merge_shards({passed(1, {at_get, at_ack}, {at_ack}), passed(2, {at_ack})});
    EXPECT_TRUE(merged.summary.passes);
    EXPECT_EQ(merged.campaign.planned, 2U);
    ASSERT_THAT(merged.summary.gaps, ElementsAre(Field(&Gap::limits_result, true)));
    EXPECT_EQ(merged.summary.gaps[0].text,
              "1 planned fault that no shard tried (the shards' baselines differ), at GET");
}

TEST(ShardMerge, DoesNotPassUnlessAllFaultsOfSomeBaselineWereTried) {
    const auto merged =
        merge_shards({passed(1, {at_get, at_ack}, {at_ack}), passed(2, {at_set, at_ack})});
    EXPECT_FALSE(merged.summary.passes);
    EXPECT_THAT(merged.campaign.untried, ElementsAre(at_get, at_set));
}

TEST(ShardMerge, DoesNotPassWithAShardThatStoppedBeforeItsPlan) {
    ShardResult stopped = {.shard = {2, 2}};
    stopped.summary.stopped = "--seconds ran out";
    stopped.summary.gaps = {{Gap::Kind::faults, "no fault was injected", true}};
    const auto merged = merge_shards({passed(1, {at_ack}, {at_ack}), stopped});
    EXPECT_FALSE(merged.summary.passes);
    EXPECT_EQ(merged.summary.stopped, "in shard 2/2, --seconds ran out");
    EXPECT_THAT(merged.summary.gaps, IsEmpty());
}

TEST(ShardMerge, KeepsTheSimplestConfirmedFindingOfAPromise) {
    const auto twice = [](const TrialPlan& plan, std::uint32_t hits) {
        return Finding{.breach = {Promise::none_twice, 1},
                       .plan = plan,
                       .extent = 2,
                       .tries = 5,
                       .hits = hits,
                       .record = {}};
    };
    std::vector shards = {passed(1), passed(2)};
    shards[0].campaign.findings = {twice({at_get}, 0), twice({at_set, {at_ack}}, 5)};
    shards[1].campaign.findings = {twice({at_ack}, 5)};
    const auto merged = merge_shards(shards);
    ASSERT_THAT(merged.campaign.findings, ElementsAre(Field(&Finding::extent, 6)));
    EXPECT_EQ(merged.campaign.findings[0].plan.fault, at_ack);
    EXPECT_EQ(merged.finding_origins.at(0).shard, 1U);
}

TEST(ShardMerge, UnitesGapsButCallsAnOptionUnusedOnlyIfAllShardsDo) {
    using Kind = Gap::Kind;
    const auto gap = [](Kind kind, const std::string& heading, const std::set<std::string>& names) {
        return Gap{.kind = kind, .text = heading + listed(names), .names = names};
    };
    std::vector shards = {passed(1), passed(2)};
    shards[0].summary.gaps = {
        gap(Kind::requests, "polls: ", {"a"}), gap(Kind::option, "unused: ", {"a", "b"}),
        gap(Kind::option, "others: ", {"a"}), gap(Kind::option, "--restart had no effect", {})};
    shards[1].summary.gaps = {gap(Kind::requests, "polls: ", {"b"}),
                              gap(Kind::option, "unused: ", {"b", "c"}),
                              gap(Kind::option, "others: ", {"b"})};
    EXPECT_THAT(merge_shards(shards).summary.gaps,
                ElementsAre(Field(&Gap::text, "polls: a, b"), Field(&Gap::text, "unused: b")));
}

TEST(ShardMerge, CountsTheTrialsOfNotesAndEndingsOverAllShards) {
    std::vector shards = {passed(1, {}, {at_get}), passed(2, {}, {at_ack})};
    for (ShardResult& part : shards) {
        part.campaign.tried[0].tolerated = {"a mail is repeated"};
        part.summary.notes = tolerance_notes(part.campaign);
        part.summary.endings = {{.ending = {.rows = {{.table = "orders"}}}, .trials = 3}};
    }
    const Summary summary = merge_shards(shards).summary;
    EXPECT_THAT(summary.notes, ElementsAre("in 2 trials, a mail is repeated"));
    EXPECT_THAT(summary.endings, ElementsAre(Field(&EndingGroup::trials, 6)));
}

}  // namespace shards_test
}  // namespace redeliver::tester
