// How often and in which order messages took effect, judged by what workers leave behind.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/trial/effects/effects.h"
#include "tester/trial/state/ledger.h"

namespace redeliver::tester {
namespace effect_order_test {

using model::Place;
using testing::ElementsAre;
using testing::Optional;

const std::vector<std::string> keys = {"o-1", "o-2", "o-3"};

Place place(Place::Kind kind, const std::string& name, const std::vector<std::string>& texts) {
    Place made = {.kind = kind, .name = name};
    for (const std::string& text : texts) made.items.push_back({.text = text});
    return made;
}

Tallies tallies_of(const std::vector<Place>& places) {
    Tallies tallies;
    PlaceCounter().count(places, keys, tallies);
    return tallies;
}

TEST(WorkerEffects, AreTheLinesThatNameAKey) {
    EXPECT_EQ(tally_lines({"charged o-1", "charged o-3", "charged o-1 o-1", "o-9"}, keys).effects,
              (Effects{{1, 2}, {3, 1}}));
}

TEST(WorkerEffects, AreCallsOfOneKindThatNameAKey) {
    const Tallies tallies = tallies_of(
        {place(Place::Kind::calls, "POST /charges", {"order=o-1", R"({"order": "o-2"})"}),
         place(Place::Kind::calls, "POST /orders/o-2/mail", {"/orders/o-2/mail"}),
         place(Place::Kind::calls, "POST /health", {"/health"})});
    ASSERT_EQ(tallies.size(), 2u);
    EXPECT_EQ(tallies.at({EffectPlace::Kind::call, "POST /charges"}).effects,
              (Effects{{1, 1}, {2, 1}}));
    EXPECT_EQ(tallies.at({EffectPlace::Kind::call, "POST /orders/{}/mail"}).effects,
              (Effects{{2, 1}}));
}

TEST(EffectOrder, IsThatOfLines) {
    EXPECT_THAT(tally_lines({"paid o-2", "o-17", "paid o-1", "paid o-2"}, keys).order,
                Optional(ElementsAre(2, 1, 2)));
}

TEST(EffectOrder, IsThatOfCallsOfOneKind) {
    const Tallies tallies = tallies_of({place(Place::Kind::calls, "POST /charges", {"o-3", "o-2"}),
                                        place(Place::Kind::calls, "POST /mails", {"o-1"})});
    EXPECT_THAT(tallies.at({EffectPlace::Kind::call, "POST /charges"}).order,
                Optional(ElementsAre(3, 2)));
}

/// What is known when the list has held these items one after the other.
std::optional<EffectOrder> order_of_list(const std::vector<std::vector<std::string>>& contents) {
    PlaceCounter counter;
    Tallies tallies;
    for (const auto& items : contents) {
        tallies.clear();
        counter.count({place(Place::Kind::list, "done", items)}, keys, tallies);
    }
    return tallies.at({EffectPlace::Kind::list, "done"}).order;
}

TEST(EffectOrder, OfAListHangsOnWhereItGrows) {
    EXPECT_THAT(order_of_list({{"o-2"}, {"o-2", "o-1"}}), Optional(ElementsAre(2, 1)));
    EXPECT_THAT(order_of_list({{"o-2"}, {"o-1", "o-2"}}), Optional(ElementsAre(2, 1)));
    // It stays so in the next trial.
    EXPECT_THAT(order_of_list({{"o-2"}, {"o-1", "o-2"}, {"o-3", "o-2", "o-1"}}),
                Optional(ElementsAre(1, 2, 3)));
    EXPECT_EQ(order_of_list({{"o-2", "o-1"}}), std::nullopt);
}

TEST(EffectOrder, IsNotToBeSeenInCountersAndSets) {
    const Tallies tallies = tallies_of({place(Place::Kind::value, "paid:o-1", {"2"}),
                                        place(Place::Kind::set, "paid", {"o-1", "o-2"})});
    ASSERT_EQ(tallies.size(), 2u);
    EXPECT_EQ(tallies.at({EffectPlace::Kind::counter, "paid:{}"}).effects, (Effects{{1, 2}}));
    for (const auto& [name, tally] : tallies) EXPECT_EQ(tally.order, std::nullopt) << text(name);
}

TEST(RepeatedEffect, BelongsToTheWorkerThatResumesWithTheMessage) {
    using Kind = Event::Kind;
    std::vector<Event> events = {{.kind = Kind::paused, .who = "worker-1", .message = 1},
                                 {.kind = Kind::acknowledged, .who = "worker-2", .message = 1},
                                 {.kind = Kind::resumed, .who = "worker-1"}};
    EXPECT_EQ(last_resumed_with(1, events), "worker-1");
    EXPECT_EQ(last_resumed_with(2, events), std::nullopt);
    events.push_back({.kind = Kind::delivered, .who = "worker-2", .message = 1});
    EXPECT_EQ(last_resumed_with(1, events), std::nullopt);
}

}  // namespace effect_order_test
}  // namespace redeliver::tester
