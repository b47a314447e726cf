// The catalogue of faults: what it says of each kind is so.

#include "scenarios/story/fault_kinds.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>

#include "explore/search/campaign.h"
#include "explore/trial/trial.h"
#include "model/kafka/part/info.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::scenarios {
namespace fault_kinds_test {

using namespace explore;
using testing::Contains;

/// In the order of sim::What.
constexpr std::string_view key_of(const sim::What& what) {
    constexpr std::array<std::string_view, 13> keys = {
        "crash",    "pause",     "drop",    "reset",       "slow",  "partition", "clock_step",
        "failover", "half_open", "latency", "clock_drift", "order", "fail"};
    static_assert(std::variant_size_v<sim::What> == keys.size());
    return keys[what.index()];
}

/// How the words of an order begin that is of this kind.
std::string_view words_of(FaultKind kind) {
    static const std::map<std::string_view, std::string_view> words = {
        {"limit_memory", "CONFIG SET maxmemory"},
        {"trim_stream", "XTRIM koda:runs MAXLEN"},
        {"delete_consumer", "XGROUP DELCONSUMER koda:runs workers"},
        {"destroy_group", "XGROUP DESTROY koda:runs workers"},
        {"set_group_id", "XGROUP SETID koda:runs workers"},
        {"hold_locks", "SELECT * FROM runs FOR UPDATE"},
        {"take_connections", "take all connections"},
        {"retry_storm", "submit again"},
        {"deploy", "restart under a new name"},
        {"slow_follower", model::kafka::orders::stall_replication},
        {"refuse_produce", model::kafka::orders::refuse_produce},
        {"join_member", model::kafka::orders::join_member},
        {"expel_member", model::kafka::orders::expel}};
    return words.at(info_of(kind).name);
}

/// What differs between kinds that a case file writes alike.
bool is_the_same_kind(FaultKind kind, const sim::Fault& fault) {
    const auto* const crash = std::get_if<sim::Crash>(&fault.what);
    const auto* const step = std::get_if<sim::AtStep>(&fault.when);
    const bool is_machine = crash != nullptr && crash->of == sim::CrashOf::machine;
    const FaultInfo& info = info_of(kind);
    if (!info.selector.empty())
        return fault.target.starts_with(info.selector) &&
               is_machine == (info.name == "power_off_leader");
    if (info.whom == Whom::service) return fault.target == "card";
    if (info.name == "cut_off_broker")
        return fault.target.starts_with("kafka-") || fault.target == "controller";
    switch (kind) {
    case FaultKind::crash_broker: return fault.target == "redis" && !is_machine;
    case FaultKind::crash_database: return fault.target == "postgres" && !is_machine;
    case FaultKind::lose_broker: return fault.target == "redis" && is_machine;
    case FaultKind::lose_database: return fault.target == "postgres" && is_machine;
    case FaultKind::fail_over_broker: return fault.target == "redis";
    case FaultKind::fail_over_database: return fault.target == "postgres";
    case FaultKind::slow_server:
    case FaultKind::pause_server: return !fault.target.empty();
    case FaultKind::lose_request: return step->point <= sim::Point::before_apply;
    case FaultKind::lose_reply: return step->point == sim::Point::after_apply;
    case FaultKind::partition: return std::get<sim::Partition>(fault.what).ways == sim::Ways::one;
    case FaultKind::cut_off: return std::get<sim::Partition>(fault.what).ways == sim::Ways::both;
    default: return crash == nullptr || (fault.target.empty() && !is_machine);
    }
}

bool is_of(FaultKind kind, const sim::Fault& fault) {
    if (key_of(fault.what) != info_of(kind).written_as) return false;
    if (const auto* const order = std::get_if<sim::Order>(&fault.what))
        return order->words.starts_with(words_of(kind));
    return is_the_same_kind(kind, fault);
}

class StoryOfAFault : public testing::TestWithParam<FaultInfo> {};

TEST_P(StoryOfAFault, IsStruckByItToSomeEffect) {
    const auto story = find_story(GetParam().story);
    ASSERT_TRUE(story) << GetParam().story;
    TrialRunner runner;
    // Kafka's faults share their stories, in which each seed has only some of them.
    const std::uint64_t seeds = has_fault(chat_system(), GetParam().kind) ? 1 : story->seeds;

    std::size_t effective = 0;
    for (std::uint64_t seed = 1; seed <= seeds && effective == 0; ++seed) {
        const Plan plan = explore::plan_of(runner, *story, seed);
        const TrialResult result = runner.run(*story, plan, seed, Level::fingerprint);
        for (const std::uint32_t fault : result.effective_faults)
            if (is_of(GetParam().kind, plan.faults[fault])) ++effective;
    }
    EXPECT_GT(effective, 0u) << GetParam().story;
}

INSTANTIATE_TEST_SUITE_P(EveryKind, StoryOfAFault,
                         testing::ValuesIn(fault_kinds().begin(), fault_kinds().end()),
                         [](const auto& kind) { return std::string(kind.param.name); });

/// A kind that struck somebody else than it says would still count as one that was survived.
TEST(FaultKinds, AreDrawnAsWhatTheyAre) {
    TrialRunner runner;
    for (const FaultInfo& info : fault_kinds()) {
        const bool is_of_chat = has_fault(chat_system(), info.kind);
        Scenario story = *find_story(is_of_chat                   ? "everything-at-once"
                                     : info.whom == Whom::service ? info.story
                                                                  : "orders-under-all-faults");
        const AddressBook book = explore::survey(runner, story);
        story.faults.random = {{info.kind, {1, 1}}};
        for (std::uint64_t seed = 1; seed <= 20; ++seed)
            for (const sim::Fault& fault : draw_plan(story, book, seed).plan.faults)
                EXPECT_TRUE(is_of(info.kind, fault)) << info.name << ", seed " << seed;
    }
}

TEST(FaultKinds, AreAllDrawnByTheBaseWorkloadWhereverTheyCanStrike) {
    const Scenario story = *find_story("everything-at-once");
    TrialRunner runner;
    const auto drawable = drawable_phases(story, explore::survey(runner, story));
    for (const auto& [kind, intensity] : story.faults.random)
        for (const Phase phase : info_of(kind).phases)
            EXPECT_THAT(drawable, Contains(std::pair{kind, phase}))
                << info_of(kind).name << " " << scenarios::text(phase);
    EXPECT_EQ(std::ssize(story.faults.random),
              std::ranges::count_if(fault_kinds(), [](const FaultInfo& info) {
                  return has_fault(chat_system(), info.kind);
              }));
}

}  // namespace fault_kinds_test
}  // namespace redeliver::scenarios
